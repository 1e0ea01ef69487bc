package spec

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/properties"
	"github.com/windtunnel/windtunnel/internal/quantity"
	"github.com/windtunnel/windtunnel/sim/client/clientconfig"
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

// pastedProperties collects what the loader has made of properties that it does not take as they are.
type pastedProperties struct{ ignored, translated []string }

func addOnce(list *[]string, names ...string) {
	for _, name := range names {
		if len(*list) <= keysMax/10 && !slices.Contains(*list, name) {
			*list = append(*list, name)
		}
	}
}

func (p *pastedProperties) warnings() (texts []string) {
	if len(p.ignored) > 0 {
		texts = append(texts, "These properties have no effect in a simulation and are ignored: "+strings.Join(p.ignored, ", ")+".")
	}
	if len(p.translated) > 0 {
		texts = append(texts, "The simulated clients are Java's, with Java's defaults. These librdkafka properties are translated: "+strings.Join(p.translated, ", ")+".")
	}
	for i := range texts {
		texts[i] = strings.Map(printable, texts[i])
	}
	return texts
}

// decodeConfig reads Kafka properties and leaves them as Kafka and its Java clients take them:
// without units, under Java's names, and without those that cannot matter.
func (l *loader) decodeConfig(n *node, path string, kind configKind, out *[]KV) *Error {
	var written []KV
	if err := l.decodeProperties(n, path, "config", &written); err != nil {
		return err
	}
	written, ignored := kind.split(written)
	addOnce(&l.pasted.ignored, ignored...)
	var plain []KV
	for _, kv := range written {
		row := kind.rows[kind.client.JavaName(kv.Name)]
		at := l.at(path + "//" + kv.Name + "=")
		value, problem := plainValue(kv, row)
		if problem != nil {
			l.report(path, l.failAt(at, kv.Name+": "+problem.Message, problem.Suggestion))
		} else if at.kind == nodeNull && row != nil {
			l.report(path, l.fail(l.at(path+"//"+kv.Name), kv.Name+" has no value", ""))
		} else {
			plain = append(plain, KV{Name: kv.Name, Value: value})
		}
	}
	*out = l.translate(path, kind.client, plain)
	return nil
}

// translate gives librdkafka's properties their Java names, under which later errors find their places.
func (l *loader) translate(path string, client clientconfig.Role, written []KV) []KV {
	if client == 0 {
		return written
	}
	java, changes, problems := client.Translate(written)
	for _, err := range problems {
		l.report(path, l.property(path, err))
	}
	for _, c := range changes {
		addOnce(&l.pasted.translated, c.From+" to "+c.To.Name+"="+c.To.Value)
		l.places[path+"//"+c.To.Name], l.places[path+"//"+c.To.Name+"="] = l.at(path+"//"+c.From), l.at(path+"//"+c.From+"=")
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
		if value, ok := parseBool(text); ok && !strings.EqualFold(text, strconv.FormatBool(value)) {
			return strconv.FormatBool(value), nil
		}
	case kv.Name == "auto.offset.reset" && !strings.Contains(text, ":"):
		return strings.ToLower(text), nil
	case len(row.Valid) > 0:
		words := strings.Split(kv.Value, ",")
		for i, word := range words {
			if known := spelled(strings.TrimSpace(word), row.Valid); known != strings.TrimSpace(word) {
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
		n, problem = parseBytes(text, field{perSecond: true})
	case hasUnit && (strings.Contains(name, ".bytes") || strings.HasSuffix(name, ".size") || name == "buffer.memory"):
		n, problem = quantity.Size(text)
	default:
		if n, problem = quantity.Count(text); problem == quantity.NotWhole || hasUnit && strings.HasSuffix(name, "kbytes") {
			return text, nil
		}
	}
	return strconv.FormatInt(n, 10), problem
}

// decodeProperties reads a mapping of names to values, a list of name=value, or the text of a
// .properties file. A list as a value becomes Kafka's comma-separated text.
func (l *loader) decodeProperties(n *node, path, what string, out *[]KV) *Error {
	if n.kind != nodeMapping {
		pairs := n.empty(nodeMapping)
		for _, item := range append(slices.Clip(n.values), n) {
			if item.kind != nodeSequence && !addAssignments(pairs, item) {
				return l.failAt(item, fmt.Sprintf("%s must be Kafka properties, such as { acks: all } or lines of acks=all", what))
			}
		}
		n = pairs
	}
	for i, value := range n.values {
		key := n.keys[i]
		if name, text, found := strings.Cut(key.text, "="); found && value.kind == nodeNull { // { acks=all }
			key, value = key.withText(strings.TrimSpace(name)), key.withText(strings.TrimSpace(text))
		}
		text, err := l.propertyText(key, value)
		if l.report(path, err) {
			l.places[path+"//"+key.text], l.places[path+"//"+key.text+"="] = key, value
			*out = append(*out, KV{Name: key.text, Value: text})
		}
	}
	return nil
}

// addAssignments adds the properties of a text or of a mapping, and reports whether the node is either.
func addAssignments(pairs, n *node) bool {
	if n.kind == nodeMapping {
		pairs.keys, pairs.values = append(pairs.keys, n.keys...), append(pairs.values, n.values...)
		return true
	}
	entries, err := properties.Parse([]byte(n.text))
	entries, _ = properties.Latest(entries)
	for _, e := range entries {
		pairs.put(n.withText(e.Key), n.withText(e.Value))
	}
	return err == nil && strings.Contains(n.text, "=")
}

func (l *loader) propertyText(key, value *node) (string, *Error) {
	if value.kind == nodeMapping {
		return "", l.failAt(key, "write a Kafka property as one name with dots, not as nested keys")
	}
	words := []string{value.text}
	if value.kind == nodeSequence {
		words = words[:0]
	}
	for _, item := range value.values {
		if item.kind != nodeScalar {
			return "", l.failAt(item, "each entry of a Kafka list must be a single word, not "+nodeKindNames[item.kind])
		}
		words = append(words, item.text)
	}
	return strings.Join(words, ","), nil
}
