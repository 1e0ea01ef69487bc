package spec

import (
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/kafka/mirrorconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// configKind is what the loader knows about one kind of Kafka properties.
type configKind struct {
	rows map[string]*config.Property
	// split takes out the properties that cannot matter in a simulation.
	split func([]KV) (applied []KV, ignored []string)
	// client is set for the properties of clients, which may have librdkafka's names.
	client clientconfig.Role
}

// configKinds has the kind of each struct's key config.
var configKinds = sync.OnceValue(func() map[reflect.Type]configKind {
	kind := func(rows []*config.Property, split func([]KV) ([]KV, []string), client clientconfig.Role) configKind {
		k := configKind{map[string]*config.Property{}, split, client}
		for _, p := range rows {
			k.rows[p.Name] = p
		}
		return k
	}
	broker := kind(config.BrokerProperties(), splitBroker, 0)
	return map[reflect.Type]configKind{
		reflect.TypeFor[Brokers](): broker, reflect.TypeFor[Override](): broker,
		reflect.TypeFor[Topic]():    kind(config.TopicProperties(), config.SplitTopic, 0),
		reflect.TypeFor[Event]():    kind(config.TopicProperties(), func(all []KV) ([]KV, []string) { return all, nil }, 0),
		reflect.TypeFor[Group]():    kind(config.GroupProperties(), config.SplitGroup, 0),
		reflect.TypeFor[Producer](): kind(clientconfig.ProducerProperties(), clientconfig.RoleProducer.Split, clientconfig.RoleProducer),
		reflect.TypeFor[Consumer](): kind(clientconfig.ConsumerProperties(), clientconfig.RoleConsumer.Split, clientconfig.RoleConsumer),
	}
})

// splitBroker keeps advertised.listeners, which the simulator reads, and drops broker.rack: a broker's rack is its zone.
func splitBroker(all []KV) (applied []KV, ignored []string) {
	for _, kv := range all {
		if _, harmless := config.SplitSimulated([]KV{kv}); kv.Name == "broker.rack" || len(harmless) > 0 && kv.Name != advertisedListeners {
			ignored = append(ignored, kv.Name)
		} else {
			applied = append(applied, kv)
		}
	}
	return applied, ignored
}

func isPropertyName(name string) bool {
	for _, kind := range configKinds() {
		if kind.rows[name] != nil {
			return true
		}
	}
	_, ofProducers := clientconfig.RoleProducer.LibraryOf(name)
	_, ofConsumers := clientconfig.RoleConsumer.LibraryOf(name)
	return ofProducers || ofConsumers || slices.Contains(mirrorconfig.Names(), name)
}

func canonicalPropertyName(owner reflect.Type, entry *yamltree.Node, name string) string {
	role := configKinds()[owner].client
	if role == 0 {
		return name
	}
	library, _ := libraryOf(entry)
	if library.IsJava() {
		name = role.FromSpring(KV{Name: name}).Name
	}
	return library.Canonical(role, KV{Name: name}).Name
}

// propertyWarnings says what the loader has made of properties that it does not take as they are.
func (l *loader) propertyWarnings() (texts []string) {
	if names := l.Notes(ignoredProperties); len(names) > 0 {
		texts = append(texts, "These properties have no effect in a simulation and are ignored: "+strings.Join(names, ", ")+".")
	}
	if names := l.Notes(translatedProperties); len(names) > 0 {
		texts = append(texts, "These librdkafka properties are translated for a Java client: "+strings.Join(names, ", ")+".")
	}
	return append(texts, l.Notes(severalLogDirs)...)
}

func decodeLevels(d *yamltree.Decoder, n *yamltree.Node, path string, f *yamltree.Field, out *Levels) *yamltree.Error {
	return yamltree.DecodeProperties(d, n, path, f.Key, (*[]KV)(out))
}

func encodeLevels(levels Levels) *yamltree.Node { return yamltree.EncodeProperties(levels) }

// decodeConfig reads Kafka properties and leaves them as Kafka and its Java clients take them:
// without units, under Java's names, and without those that cannot matter.
func decodeConfig(d *yamltree.Decoder, n *yamltree.Node, path string, f *yamltree.Field, out *[]KV) *yamltree.Error {
	if f.Owner == reflect.TypeFor[Mirror]() {
		return yamltree.DecodeProperties(d, n, path, "config", out)
	}
	kind := configKinds()[f.Owner]
	if kind.client != 0 {
		n = yamltree.Flatten(n)
	}
	var written []KV
	if err := yamltree.DecodeProperties(d, n, path, "config", &written); err != nil {
		return err
	}
	if kind.client != 0 {
		entry := d.At(strings.TrimSuffix(path, "/config"))
		if library, err := libraryOf(entry); err != nil || !library.IsJava() {
			var ignored []string
			*out, ignored = library.Split(kind.client, written) // they keep the library's names
			d.Note(ignoredProperties, ignored...)
			return nil
		}
		written = fromSpring(d, path, kind.client, written)
		noteLibrdkafka(d, entry, kind.client, written)
	}
	applied, ignored := kind.split(written)
	if metadata := d.At(strings.TrimSuffix(path, "/brokers/config")).Get("metadata"); f.Owner == reflect.TypeFor[Brokers]() &&
		metadata != nil && strings.EqualFold(metadata.Text, "zookeeper") {
		if at := slices.IndexFunc(written, func(kv KV) bool { return kv.Name == zooKeeperSession }); at >= 0 {
			applied = append(applied, written[at])
			ignored = slices.DeleteFunc(ignored, func(name string) bool { return name == zooKeeperSession })
		}
	}
	d.Note(ignoredProperties, ignored...)
	if slices.ContainsFunc(written, func(kv KV) bool { return kv.Name == "log.dirs" && strings.Contains(kv.Value, ",") }) {
		d.Note(severalLogDirs, "log.dirs names several directories, but the simulator does not read that property: "+severalDisks+".")
	}
	var plain []KV
	for _, kv := range applied {
		row := kind.rows[kind.client.JavaName(kv.Name)]
		if row == nil && kind.client == clientconfig.RoleConsumer && isCopyProperty(kv) {
			row = configKinds()[reflect.TypeFor[Producer]()].rows[kv.Name]
		}
		at := d.At(path + "//" + kv.Name + "=")
		value, problem := plainValue(kv, row)
		if problem != nil {
			d.Report(path, d.FailAt(at, kv.Name+": "+problem.Message, problem.Suggestion))
		} else if at.Kind == yamltree.Null && row != nil {
			d.Report(path, d.Fail(d.At(path+"//"+kv.Name), kv.Name+" has no value", ""))
		} else {
			plain = append(plain, KV{Name: kv.Name, Value: value})
		}
	}
	*out = translate(d, path, kind.client, plain)
	return nil
}

// translate gives librdkafka's properties their Java names, under which later errors find their places.
func translate(d *yamltree.Decoder, path string, client clientconfig.Role, written []KV) []KV {
	if client == 0 {
		return written
	}
	java, changes, problems := client.Translate(written)
	for _, err := range problems {
		d.Report(path, propertyError(d, path, err))
	}
	for _, c := range changes {
		d.Note(translatedProperties, c.From+" to "+c.To.Name+"="+c.To.Value)
		d.SetPlace(path+"//"+c.To.Name, d.At(path+"//"+c.From))
		d.SetPlace(path+"//"+c.To.Name+"=", d.At(path+"//"+c.From+"="))
	}
	return java
}

// timeSuffixes give the unit of a property by the end of its name.
var timeSuffixes = []struct {
	suffix string
	unit   time.Duration
}{{".ms", time.Millisecond}, {".seconds", time.Second}, {".minutes", time.Minute}, {".hours", time.Hour}}

// plainValue rewrites 7d, 1MiB, 1_000, ALL and yes as Kafka spells them. What it does not
// understand it leaves for the property's table to refuse.
func plainValue(kv KV, row *config.Property) (string, *quantity.Problem) {
	text := strings.TrimSpace(kv.Value)
	switch _, err := strconv.ParseInt(text, 10, 64); {
	case row == nil || err == nil || text == "" || row.AnyCase:
	case row.Numeric():
		return plainNumber(kv.Name, text)
	case row.Type == config.TypeBoolean:
		if value, ok := yamltree.ParseBool(text); ok && !strings.EqualFold(text, strconv.FormatBool(value)) {
			return strconv.FormatBool(value), nil
		}
	case kv.Name == "auto.offset.reset" && !strings.Contains(text, ":"):
		return strings.ToLower(text), nil
	case len(row.Valid) > 0:
		words := strings.Split(kv.Value, ",")
		for i, word := range words {
			if known := yamltree.Spelled(strings.TrimSpace(word), row.Valid); known != strings.TrimSpace(word) {
				words[i] = known
			}
		}
		return strings.Join(words, ","), nil
	}
	return kv.Value, nil
}

func plainNumber(name, text string) (string, *quantity.Problem) {
	hasUnit := strings.Trim(text, "0123456789_,.'+-eE \u00a0\u202f") != ""
	for _, t := range timeSuffixes {
		if !hasUnit || !strings.HasSuffix(name, t.suffix) {
			continue
		}
		d, problem := quantity.Duration(text)
		if problem == nil && d%t.unit != 0 {
			problem = &quantity.Problem{Message: "must be a whole number of " + t.suffix[1:]}
		}
		return strconv.FormatInt(int64(d/t.unit), 10), problem
	}
	var n int64
	var problem *quantity.Problem
	switch {
	case hasUnit && strings.HasSuffix(name, ".rate"):
		n, problem = parseByteRate(text)
	case hasUnit && (strings.Contains(name, ".bytes") || strings.HasSuffix(name, ".size") || name == "buffer.memory"):
		n, problem = quantity.Size(text)
	default:
		if n, problem = quantity.Count(text); problem == quantity.NotWhole || hasUnit && strings.HasSuffix(name, "kbytes") {
			return text, nil
		}
	}
	return strconv.FormatInt(n, 10), problem
}
