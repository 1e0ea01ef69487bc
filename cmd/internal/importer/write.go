package importer

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/units"
)

// lineWidth is where comments and lists are wrapped.
const lineWidth = 118

// writer writes YAML with comments, which no encoder does.
type writer struct{ bytes.Buffer }

func (w *writer) line(format string, args ...any) { _, _ = fmt.Fprintf(w, format+"\n", args...) }

// wrap writes words after a prefix, and begins each further line with indent.
func (w *writer) wrap(prefix, indent string, words []string) {
	line := prefix
	for i, word := range words {
		switch {
		case i == 0:
			line += word
		case len(line)+1+len(word) > lineWidth:
			w.line("%s", line)
			line = indent + word
		default:
			line += " " + word
		}
	}
	w.line("%s", line)
}

// flow writes a key with a list or a mapping between brackets, on as many lines as it takes.
func (w *writer) flow(indent, key, open string, items []string, closing string) {
	if len(items) == 0 {
		return
	}
	w.wrap(indent+key+": "+open, indent+"  ", commaSeparated(items, closing))
}

func commaSeparated(items []string, closing string) []string {
	words := slices.Clone(items)
	for i := range len(words) - 1 {
		words[i] += ","
	}
	words[len(words)-1] += closing
	return words
}

func (w *writer) list(indent, key string, items []string) { w.flow(indent, key, "[", items, "]") }

func (w *writer) config(indent string, properties []config.KV) {
	w.flow(indent, "config", "{ ", each(properties, property), " }")
}

func each[T config.KV | node | string | []int | int](items []T, text func(T) string) []string {
	texts := make([]string, len(items))
	for i, item := range items {
		texts[i] = text(item)
	}
	return texts
}

func property(kv config.KV) string { return scalar(kv.Name) + ": " + scalar(kv.Value) }

var plainScalar = regexp.MustCompile(`^-?[A-Za-z0-9_][A-Za-z0-9_.-]*$`)

// scalar quotes any text that YAML could read as something else. The result is printable ASCII.
func scalar(text string) string {
	if plainScalar.MatchString(text) && !strings.EqualFold(text, "null") {
		return text
	}
	return strconv.QuoteToASCII(text)
}

func (m *model) yaml() []byte {
	w := &writer{}
	load := fmt.Sprintf("The load was sampled for %s.", m.after.At.Sub(m.before.At).Round(100*time.Millisecond))
	if r := m.recording; r != nil {
		load = fmt.Sprintf("The trace covers %s from %s.", r.To.Sub(r.From).Round(100*time.Millisecond), r.From.UTC().Format("2006-01-02 15:04:05 UTC"))
	}
	w.line("# Written by simrun import on %s. %s", m.after.At.UTC().Format("2006-01-02 15:04 UTC"), load)
	m.guess("The network and the disks have the simulator's defaults, since Kafka does not report them. Set cluster.network and cluster.disks to yours.")
	w.notes("Guessed", m.guessed)
	w.notes("Left out", append(m.omitted, "Users, ACLs and quotas."))
	w.line("\nname: my-cluster\ndescription: %s\nduration: %s", m.description, durationText(m.schedule.duration))
	m.writeCluster(w)
	m.writeTopics(w)
	m.writeWorkload(w)
	w.line("\ntimeline:")
	for _, event := range m.timeline {
		w.line("  - %s", event)
	}
	w.line(`
# A starting point: write your own objectives. Loss, duplicates and order are checked in any case.
expect:
  during_fault:
    produce_unavailability: { per_partition: "max<=45s" }
    produce_errors: { count: "==0" }
  after_heal:
    in_sync_replicas: { reach: 100%%, within: 90s }`)
	return w.Bytes()
}

func (w *writer) notes(title string, notes []string) {
	w.line("#\n# %s:", title)
	for _, note := range notes {
		w.wrap("# - ", "#   ", strings.Fields(note))
	}
}

func (m *model) writeCluster(w *writer) {
	zoneOf := func(n node) string { return scalar(n.zone) }
	w.line("\ncluster:")
	if m.behavior != "" {
		w.line("  behavior: %s # the cluster runs brokerd", scalar(m.behavior))
	}
	w.list("  ", "zones", each(m.zones, scalar))
	w.line("  controllers: { nodes: [%s] }\n  brokers:", strings.Join(each(m.controllers, zoneOf), ", "))
	if m.nodes[0].id != 1 || int(m.nodes[len(m.nodes)-1].id) != len(m.nodes) {
		ids := strings.Join(each(m.nodes, func(n node) string { return strconv.Itoa(int(n.id)) }), ", ")
		w.wrap("    # ", "    # ", strings.Fields("Brokers are numbered from 1 here. In that order, their real ids are "+ids+"."))
	}
	w.list("    ", "nodes", each(m.nodes, zoneOf))
	w.config("    ", m.brokerConfig)
	if slices.ContainsFunc(m.nodes, func(n node) bool { return len(n.overrides) > 0 }) {
		w.line("    overrides:")
	}
	for i, n := range m.nodes {
		if len(n.overrides) > 0 {
			w.line("      - nodes: [broker-%d]", i+1)
			w.config("        ", n.overrides)
		}
	}
}

func (m *model) writeTopics(w *writer) {
	factor, uses := m.usualFactor(), map[string]int{}
	w.line("\ndefaults:\n  topics: { replication.factor: %d }\n\ntopics:", factor)
	configOf := func(t *topic) string { return "{ " + strings.Join(each(t.config, property), ", ") + " }" }
	for _, t := range m.topicList {
		uses[configOf(t)]++
	}
	anchors := map[string]int{}
	for _, t := range m.topicList {
		keys := []string{fmt.Sprintf("partitions: %d", len(t.replicas))}
		if t.replicationFactor() != factor {
			keys = append(keys, fmt.Sprintf("replication.factor: %d", t.replicationFactor()))
		}
		switch properties := configOf(t); {
		case len(t.config) == 0:
		case anchors[properties] > 0:
			keys = append(keys, fmt.Sprintf("config: *config%d", anchors[properties]))
		case uses[properties] > 1:
			anchors[properties] = len(anchors) + 1
			keys = append(keys, fmt.Sprintf("config: &config%d %s", anchors[properties], properties))
		default:
			keys = append(keys, "config: "+properties)
		}
		if recordBytes, _ := t.recordBytes(); t.history > 0 {
			keys = append(keys, fmt.Sprintf("history: { size: %s, message_size: %dB }", units.Format(t.history, decimalSizes), recordBytes))
		}
		replicas := each(t.replicas, func(brokers []int) string { return "[" + strings.Join(each(brokers, strconv.Itoa), ",") + "]" })
		replicas[0] = "replicas: [" + replicas[0]
		w.flow("  ", scalar(t.name), "{ ", append(keys, replicas...), "] }")
	}
	if slices.ContainsFunc(m.consumers, func(c consumer) bool { return len(c.groupConfig) > 0 }) {
		w.line("\ngroups:")
	}
	for _, c := range m.consumers {
		if len(c.groupConfig) > 0 {
			w.line("  %s:", scalar(c.group))
			w.config("    ", c.groupConfig)
		}
	}
}

// usualFactor is the replication factor that most topics have.
func (m *model) usualFactor() int {
	counts := make([]int, len(m.nodes)+1)
	for _, t := range m.topicList {
		counts[t.replicationFactor()]++
	}
	return slices.Index(counts, slices.Max(counts))
}

var numberedName = regexp.MustCompile(`^(.*?)(0|[1-9][0-9]{0,8})$`)

// withRanges writes names as a list in which three or more that count upwards are one range: "t{1..200}".
func withRanges(names []string) (items []string) {
	numbers := map[string][]int{}
	for _, name := range names {
		if parts := numberedName.FindStringSubmatch(name); parts != nil {
			n, _ := strconv.Atoi(parts[2])
			numbers[parts[1]] = append(numbers[parts[1]], n)
		} else {
			items = append(items, scalar(name))
		}
	}
	for _, prefix := range slices.Sorted(maps.Keys(numbers)) {
		for list := slices.Sorted(slices.Values(numbers[prefix])); len(list) > 0; {
			n := 1
			for n < len(list) && list[n] == list[0]+n {
				n++
			}
			text := fmt.Sprintf("%s{%d..%d}", prefix, list[0], list[n-1])
			if n < 3 {
				text, n = prefix+strconv.Itoa(list[0]), 1
			}
			items, list = append(items, scalar(text)), list[n:]
		}
	}
	return items
}

func (m *model) writeReplay(w *writer, r *replay) {
	w.line("    - name: %s\n      count: %d\n      executor: replay\n      trace: %s\n      loop: true", r.name, len(m.zones), scalar(m.recording.File))
	if len(m.replays) > 1 {
		w.list("      ", "topic", withRanges(r.topics))
	}
	var properties []config.KV
	if r.codec != "none" {
		w.line("      compressibility: %d%% # measured", max(0, 100-100*r.stored/max(r.plain, 1)))
		properties = append(properties, config.KV{Name: "compression.type", Value: r.codec})
	}
	if r.sizeMax > recordBytesMax {
		properties = setProperty(properties, "max.request.size", int64(r.sizeMax)+batchOverhead)
	}
	w.config("      ", properties)
}

var decimalSizes = []units.Unit{{Suffix: "B", Factor: 1}, {Suffix: "kB", Factor: 1e3}, {Suffix: "MB", Factor: 1e6}, {Suffix: "GB", Factor: 1e9}, {Suffix: "TB", Factor: 1e12}}

func (m *model) writeWorkload(w *writer) {
	w.line("\nworkload:\n  producers:")
	for _, p := range m.producers {
		w.line("    - { name: %s, topic: %s, count: %d, rate: %s, message_size: %dB, keys: uniform }",
			scalar(p.name), scalar(p.topic.name), p.count, p.rate(), p.recordBytes)
	}
	for i := range m.replays {
		m.writeReplay(w, &m.replays[i])
	}
	if len(m.consumers) > 0 {
		w.line("  consumers:")
	}
	for _, c := range m.consumers {
		keys := []string{"name: " + scalar(c.name), "group: " + scalar(c.group), fmt.Sprintf("count: %d", c.count)}
		for key, on := range map[string]bool{"share": c.share, "instance_ids": c.static, "racks": c.racks} {
			if on {
				keys = append(keys, key+": true")
			}
		}
		if slices.Sort(keys[3:]); len(c.config) > 0 {
			keys = append(keys, "config: { "+strings.Join(each(c.config, property), ", ")+" }")
		}
		topics := withRanges(c.topics)
		topics[0] = "topic: [" + topics[0]
		w.wrap("    - { ", "        ", commaSeparated(append(keys, topics...), "] }"))
	}
}
