package config

import (
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// Source says where a value comes from; its numbers are those of
// DescribeConfigs.
type Source int8

// The sources that this broker has.
const (
	SourceDynamicTopic   Source = 1
	SourceDynamicBroker  Source = 2
	SourceDynamicDefault Source = 3 // dynamic, of all brokers
	SourceStaticBroker   Source = 4
	SourceDefault        Source = 5
	SourceClientMetrics  Source = 7
	SourceGroup          Source = 8
)

// SynonymValue is one place that a value could come from, strongest first. The
// value is as it was written there, in that property's own unit.
type SynonymValue struct {
	Name   string
	Value  string
	Null   bool
	Source Source
}

// Entry is one property of a DescribeConfigs response.
type Entry struct {
	Property *Property
	Value    string
	Null     bool
	Source   Source
	ReadOnly bool
	Synonyms []SynonymValue
}

// layered collects what the layers say of a property under its names. Kafka
// goes through the layers first, so that a weak name in a strong layer wins.
// scale is that of the strongest value found.
func layered(names []Synonym, layers *Layers) (found []SynonymValue, scale int64) {
	scale = 1
	for _, layer := range [...]struct {
		values []KV
		source Source
	}{{layers.Broker, SourceDynamicBroker}, {layers.Default, SourceDynamicDefault}, {layers.Static, SourceStaticBroker}} {
		for _, name := range names {
			v, ok := find(layer.values, name.Name)
			if !ok {
				continue
			}
			if len(found) == 0 {
				scale = name.Scale
			}
			found = append(found, SynonymValue{name.Name, v, false, layer.source})
		}
	}
	return found, scale
}

// DescribeTopic lists the topic properties that have an effect, by name, with
// the value that is in force and every place that it could come from. names
// nil means all; unknown names are left out unless the topic has them, as in Kafka.
func DescribeTopic(topic []KV, layers *Layers, names []string) []Entry {
	return describe(topicTable, topic, SourceDynamicTopic, layers, names)
}

// DescribeGroup is DescribeTopic for a group.
func DescribeGroup(group []KV, layers *Layers, names []string) []Entry {
	return describe(groupTable, group, SourceGroup, layers, names)
}

// describe lists properties that can be given to a single thing and have synonyms among those
// of brokers.
func describe[T any](t *Table[T], own []KV, source Source, layers *Layers, names []string) []Entry {
	var out []Entry
	for i := range t.rows {
		p := &t.rows[i].Property
		if p.Inert || len(names) > 0 && !slices.Contains(names, p.Name) {
			continue
		}
		entry := Entry{Property: p, Value: p.Default, Null: p.Null, Source: SourceDefault}
		found, scale := layered(p.Synonyms, layers)
		if len(found) > 0 {
			entry.Value, entry.Null, entry.Source = p.canonical(scaled(found[0].Value, scale)), false, found[0].Source
		}
		if v, ok := find(own, p.Name); ok {
			v = p.canonical(v)
			entry.Value, entry.Null, entry.Source = v, false, source
			entry.Synonyms = append(entry.Synonyms, SynonymValue{p.Name, v, false, source})
		}
		entry.Synonyms = append(entry.Synonyms, found...)
		switch n := len(p.Synonyms); {
		case n > 0:
			last := p.Synonyms[n-1]
			entry.Synonyms = append(entry.Synonyms, SynonymValue{last.Name, unscaled(p.Default, last.Scale), p.Null, SourceDefault})
		case source == SourceGroup: // brokers have no property for it; of topics Kafka says nothing then
			entry.Synonyms = append(entry.Synonyms, SynonymValue{p.Name, p.Default, p.Null, SourceDefault})
		}
		out = append(out, entry)
	}
	return append(out, describeUnknown(t, own, source, names)...)
}

// describeUnknown lists the stored properties that only a newer release knows, so that an operator can find and remove them.
// As in Kafka, their values are hidden, because any of them may be a password.
func describeUnknown[T any](t *Table[T], stored []KV, source Source, names []string) (out []Entry) {
	for _, kv := range stored {
		p, isKnown := t.Lookup(kv.Name)
		if isKnown && !p.Inert || len(names) > 0 && !slices.Contains(names, kv.Name) {
			continue
		}
		unknown := &Property{Name: kv.Name, Type: TypePassword, Null: true, Doc: "This release does not implement the property."}
		out = append(out, Entry{Property: unknown, Null: true, Source: source, Synonyms: []SynonymValue{{kv.Name, "", true, source}}})
	}
	return out
}

// DescribeBroker is DescribeTopic for a node's own properties. Those that are
// read only change with a restart of the node.
func DescribeBroker(layers *Layers, names []string) []Entry {
	var out []Entry
	for i := range brokerTable.rows {
		p := &brokerTable.rows[i].Property
		if p.Inert || ofProcess(p.Name) || len(names) > 0 && !slices.Contains(names, p.Name) {
			continue
		}
		entry := Entry{Property: p, ReadOnly: !Dynamic(p.Name), Value: p.Default, Null: p.Null, Source: SourceDefault}
		found, _ := layered(brokerSynonyms(p.Name), layers)
		for len(found) > 0 && found[0].Name != p.Name {
			found = found[1:] // a weaker name than this
		}
		if entry.Synonyms = found; len(found) > 0 {
			first := found[0]
			entry.Value, entry.Null, entry.Source = p.canonical(first.Value), first.Null, first.Source
		}
		if !p.Null {
			entry.Synonyms = append(entry.Synonyms, SynonymValue{p.Name, p.Default, false, SourceDefault})
		}
		out = append(out, entry)
	}
	out = append(out, describeUnknown(brokerTable, layers.Broker, SourceDynamicBroker, names)...)
	inherited := layers.Dynamic()[len(layers.Broker):]
	out = append(out, describeUnknown(brokerTable, inherited, SourceDynamicDefault, names)...)
	return sortedEntries(append(out, describeProcess(layers.Static, names)...))
}

func sortedEntries(entries []Entry) []Entry {
	slices.SortFunc(entries, func(a, b Entry) int { return strings.Compare(a.Property.Name, b.Property.Name) })
	return entries
}

// DescribeDefault lists the dynamic properties that are set for all brokers.
func DescribeDefault(values []KV, names []string) []Entry {
	var out []Entry
	for _, entry := range DescribeBroker(&Layers{Default: values}, names) {
		if entry.Source == SourceDynamicDefault {
			entry.Synonyms = entry.Synonyms[:1]
			out = append(out, entry)
		}
	}
	return out
}

func find(overrides []KV, name string) (string, bool) {
	for _, kv := range overrides {
		if kv.Name == name {
			return kv.Value, true
		}
	}
	return "", false
}

func scaled(text string, scale int64) string {
	v, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	if err != nil || scale == 1 || v < 0 {
		return text
	}
	return strconv.FormatInt(v*scale, 10)
}

// Append is IncrementalAlterConfigs' APPEND: the list current with those words
// of value that it lacks. It reports false when p is not a list.
func Append(p *Property, current, value string) (string, bool) {
	if p.Type != TypeList {
		return "", false
	}
	words := lists.Split(current)
	words = lists.AppendNew(words, lists.Split(value)...)
	return strings.Join(words, ","), true
}

// Subtract is IncrementalAlterConfigs' SUBTRACT: the list current without the
// words of value. It reports false when p is not a list.
func Subtract(p *Property, current, value string) (string, bool) {
	if p.Type != TypeList {
		return "", false
	}
	gone := lists.Split(value)
	words := slices.DeleteFunc(lists.Split(current), func(word string) bool { return slices.Contains(gone, word) })
	return strings.Join(words, ","), true
}
