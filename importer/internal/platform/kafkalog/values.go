package kafkalog

import (
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/configlog"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

var (
	// plainName matches a name that can be neither an address with a login, nor a command, nor markup.
	plainName = regexp.MustCompile(`^[A-Za-z0-9._-]{1,128}$`)
	fraction  = regexp.MustCompile(`^\d\.\d{1,17}(E-?\d{1,3})?$`)
	// freeWords has the values of the properties whose rows list none.
	freeWords = map[string]*regexp.Regexp{
		"auto.offset.reset":     regexp.MustCompile(`^(latest|earliest|none|by_duration:P[\dDTHMS.]{1,30})$`),
		"group.remote.assignor": regexp.MustCompile(`^(uniform|range)$`),
		"partition.assignment.strategy": regexp.MustCompile(
			`^org\.apache\.kafka\.clients\.consumer\.(Range|RoundRobin|Sticky|CooperativeSticky)Assignor$`),
	}
	// simulatedAs has Kafka's own classes that the simulator knows under another name.
	simulatedAs = strings.NewReplacer(
		"org.apache.kafka.clients.producer.internals.DefaultPartitioner", "",
		"org.apache.kafka.streams.processor.internals.StreamsPartitionAssignor", "org.apache.kafka.clients.consumer.CooperativeStickyAssignor",
		"org.apache.kafka.coordinator.group.assignor.UniformAssignor", "uniform",
		"org.apache.kafka.coordinator.group.assignor.RangeAssignor", "range",
		"org.apache.kafka.coordinator.group.assignor.SimpleAssignor", "simple",
	)
	// harmless has values that Kafka sets by itself, of properties that the simulator refuses.
	harmless = map[string]string{
		"queued.max.request.bytes":              "-1",
		"group.coordinator.rebalance.protocols": "classic", "internal.throw.on.fetch.stable.offset.unsupported": "true",
		"principal.builder.class": "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder",
	}
	// notCopied has the properties that name an instance, a user or a reassignment in progress. A scenario has its own.
	notCopied = strings.Fields(`client.id client.rack group.id group.instance.id transactional.id
		authorizer.class.name super.users leader.replication.throttled.replicas follower.replication.throttled.replicas`)
)

// textOf returns a value as a .properties file would have it. It is empty for null.
func textOf(e configlog.Entry) string {
	if e.Value == "null" {
		return ""
	}
	items := lists.Split(strings.TrimSuffix(strings.TrimPrefix(e.Value, "["), "]"))
	for i, item := range items {
		items[i] = strings.TrimPrefix(item, "class ")
	}
	return strings.Join(items, ",")
}

// valueOf returns the whole value of a name, which must not reach an output.
func valueOf(b *configlog.Block, name string) string {
	if e, has := b.Find(name); has && !e.IsCut {
		return textOf(e)
	}
	return ""
}

// nameIn returns the value of a property if that value is a plain name.
func nameIn(b *configlog.Block, name string) string {
	return plainName.FindString(valueOf(b, name))
}

// table is the properties of brokers, of topics or of one role of client.
type table struct {
	inventory.PropertyKind
	row func(name string) *config.Property
}

// settings returns the values of a block that the simulator implements, and notes the others if they could decide a drill.
// It never names a property that the simulator's tables lack, because such a name could be any text of the log.
func (r reader) settings(b *configlog.Block, t table) (list []inventory.Logged) {
	for _, e := range b.Entries {
		row, at := t.row(e.Name), r.measuredAt(b, e.Line)
		value := simulatedAs.Replace(textOf(e))
		if row == nil || slices.Contains(notCopied, e.Name) {
			continue
		}
		if !t.Implemented(e.Name) {
			kv := config.KV{Name: e.Name, Value: value}
			isSet := value != "" && value != harmless[e.Name]
			if isSet && t.CouldDecide(kv) {
				r.Gap(r.file.At(e.Line), 0, inventory.NotSimulated, e.Name)
			}
			continue
		}
		value, isKnown := knownValue(row, value)
		switch {
		case e.IsCut || strings.HasPrefix(e.Value, "[") && !strings.HasSuffix(e.Value, "]"):
			value, at = "", at.UnresolvedBy("the value of %s is cut short. %s", e.Name, giveWholeLog)
		case !isKnown:
			value, at = "", at.UnresolvedBy("%s has a value that is not simulated, so the scenario has the default.", e.Name)
		}
		isDefault := !at.InDoubt() && (value == "" && row.Type != config.TypeList || inventory.IsSameValue(e.Name, value, row.Default))
		list = append(list, inventory.Logged{Property: fact.Prop(e.Name, value, at), IsDefault: isDefault && !e.IsOfTopic})
	}
	return list
}

// knownValue returns a value only if it is a number, or a word that Kafka defines for the property.
func knownValue(row *config.Property, value string) (known string, isKnown bool) {
	words := lists.Split(value)
	if len(words) > 1 && row.Type != config.TypeList {
		return "", false
	}
	if len(words) == 0 && (row.Numeric() || row.Type == config.TypeBoolean) {
		return "", row.Null
	}
	for i, word := range words {
		valid := slices.IndexFunc(row.Valid, func(v string) bool { return strings.EqualFold(v, word) })
		switch {
		case valid >= 0:
			words[i] = row.Valid[valid]
		case word == row.Default:
		case row.Type == config.TypeBoolean && (word == "true" || word == "false"):
		case row.Numeric() && fact.IsNumber(word):
		case row.Type == config.TypeDouble && (fraction.MatchString(word) || fact.IsNumber(word)):
		case freeWords[row.Name] != nil && freeWords[row.Name].MatchString(word):
		default:
			return "", false
		}
	}
	return strings.Join(words, ","), true
}

// apacheVersion turns a version of Confluent Platform into that of its Apache Kafka: 7.6.1 has 3.6.1.
func apacheVersion(version string) string {
	confluents := map[string]string{
		"5.0": "2.0", "5.1": "2.1", "5.2": "2.2", "5.3": "2.3", "5.4": "2.4", "5.5": "2.5", "6.0": "2.6", "6.1": "2.7", "6.2": "2.8",
	}
	major, rest, _ := strings.Cut(version, ".")
	minor, patch, _ := strings.Cut(rest, ".")
	switch apache := confluents[major+"."+minor]; {
	case apache != "":
		return apache + "." + patch
	case major == "7":
		return "3." + rest
	case major == "8":
		return "4." + rest
	}
	return version
}
