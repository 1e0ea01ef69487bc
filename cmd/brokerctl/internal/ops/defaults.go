package ops

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// guardedProperty is a topic property whose change can lose records.
type guardedProperty struct {
	// kafkaDefault applies if the cluster reports no value.
	kafkaDefault string
	// brokerNames are the broker properties that give the default, the strongest first.
	brokerNames []string
}

var guarded = map[string]guardedProperty{
	CleanupPolicy:       {"delete", []string{"log.cleanup.policy"}},
	RetentionMillis:     {"604800000", []string{"log.retention.ms", "log.retention.minutes", "log.retention.hours"}},
	RetentionBytes:      {"-1", []string{"log.retention.bytes"}},
	localRetentionAge:   {"-2", []string{"log.local.retention.ms"}},
	localRetentionBytes: {"-2", []string{"log.local.retention.bytes"}},
	compactionLag:       {"0", []string{"log.cleaner.min.compaction.lag.ms"}},
	tombstoneRetention:  {"86400000", []string{"log.cleaner.delete.retention.ms"}},
	MinInSyncReplicas:   {"1", []string{MinInSyncReplicas}},
	UncleanElection:     {"false", []string{UncleanElection}},
	RemoteStorage:       {"false", nil},
}

// millisPerUnit converts the broker properties that have another unit than their topic property.
var millisPerUnit = map[string]int64{"log.retention.minutes": 60_000, "log.retention.hours": 3_600_000}

func isGuardedDefault(brokerName string) bool {
	for _, property := range guarded {
		if slices.Contains(property.brokerNames, brokerName) {
			return true
		}
	}
	return false
}

// brokerSources are the places where a broker's property can be set, the strongest first.
var brokerSources = []kmsg.ConfigSource{
	kmsg.ConfigSourceDynamicBrokerConfig, kmsg.ConfigSourceDynamicDefaultBrokerConfig,
	kmsg.ConfigSourceStaticBrokerConfig, kmsg.ConfigSourceDefaultConfig,
}

// layers holds a broker's properties by the name of their source, also those that a stronger source overrides.
type layers map[string]settings

func layersOf(rows []ConfigRow) layers {
	l := layers{}
	for _, source := range brokerSources {
		l[sourceName(source)] = settings{}
	}
	for _, row := range rows {
		for _, value := range append([]SynonymRow{{row.Name, row.Value, row.Source}}, row.Synonyms...) {
			isSet := value.Value != "" || value.Name == guarded[CleanupPolicy].brokerNames[0] // an empty policy keeps everything
			if layer := l[value.Source]; layer != nil && isSet {
				layer[value.Name] = value.Value
			}
		}
	}
	return l
}

// with returns the layers after changes to one of them.
func (l layers) with(source kmsg.ConfigSource, changes []kadm.AlterConfig) layers {
	changed := maps.Clone(l)
	changed[sourceName(source)] = applyChanges(l[sourceName(source)], changes, l.topicDefaults()[CleanupPolicy])
	return changed
}

func (l layers) without(source kmsg.ConfigSource) layers {
	rest := maps.Clone(l)
	delete(rest, sourceName(source))
	return rest
}

// topicDefaults returns what the broker gives to a topic that sets nothing.
func (l layers) topicDefaults() settings {
	defaults := settings{}
	for name, property := range guarded {
		defaults[name] = l.topicDefault(property)
	}
	return defaults
}

func (l layers) topicDefault(property guardedProperty) string {
	for _, source := range brokerSources {
		for _, name := range property.brokerNames {
			value, isSet := l[sourceName(source)][name]
			if !isSet {
				continue
			}
			if number, err := strconv.ParseInt(strings.TrimSpace(value), 10, 32); err == nil {
				return strconv.FormatInt(number*cmp.Or(millisPerUnit[name], 1), 10)
			}
			return value
		}
	}
	return property.kafkaDefault
}

// applyChanges returns the properties of a topic, or of one layer of a broker, after changes. The only list among the
// guarded properties is the cleanup policy, of which inheritedPolicy applies while it is not set.
func applyChanges(own settings, changes []kadm.AlterConfig, inheritedPolicy string) settings {
	changed := settings{}
	maps.Copy(changed, own)
	for _, change := range changes {
		list, isSet := changed[change.Name]
		if !isSet { // Apache Kafka edits its built-in default, and not the inherited list, so either may be the start
			list = inheritedPolicy + "," + guarded[CleanupPolicy].kafkaDefault
		}
		switch change.Op {
		case kadm.SetConfig:
			changed[change.Name] = *change.Value
		case kadm.DeleteConfig:
			delete(changed, change.Name)
		case kadm.AppendConfig:
			changed[change.Name] = list + "," + *change.Value
		case kadm.SubtractConfig:
			changed[change.Name] = strings.Join(lists.Without(lists.Split(list), lists.Split(*change.Value)), ",")
		}
	}
	return changed
}

// over returns a topic's own settings together with the defaults for the others.
func (v settings) over(defaults settings) settings {
	all := maps.Clone(defaults)
	maps.Copy(all, v)
	return all
}
