package filetest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
)

// fields prints pairs of names and values, without the zero values.
func fields(pairs ...any) (text string) {
	for pair := range slices.Chunk(pairs, 2) {
		switch value := fmt.Sprint(pair[1]); value {
		case "", "0", "false", "[]", "map[]":
		case "true":
			text += fmt.Sprint(" ", pair[0])
		default:
			text += fmt.Sprint(" ", pair[0], "=", value)
		}
	}
	return text
}

// printer prints an origin as @LINE:COLUMN, with the file if that is not the file of the value's owner. A default adds its
// product. A value in doubt adds ? and the number of its reason.
type printer struct {
	owner   string
	reasons []string
}

func (p *printer) origin(o fact.Origin) string {
	if o == (fact.Origin{}) {
		return ""
	}
	text := strings.TrimSuffix(strings.TrimSuffix(fmt.Sprintf("%s:%d:%d", o.File, o.Line, o.Column), ":0"), ":0")
	text = "@" + strings.TrimPrefix(text, p.owner+":")
	switch {
	case o.Kind == fact.Default:
		return "(" + o.Why + ")"
	case o.InDoubt():
		p.reasons = lists.AppendNew(p.reasons, o.Why)
		return fmt.Sprintf("%s?%d", text, 1+slices.Index(p.reasons, o.Why))
	}
	return text
}

// own prints the place of a cluster, node, topic or client, and makes its file the owner.
func (p *printer) own(o fact.Origin) string {
	text := p.origin(o)
	p.owner = o.File
	return text
}

func factText[T comparable](p *printer, f fact.Fact[T]) string {
	if !f.Known() {
		return p.origin(f.At)
	}
	return fmt.Sprint(f.Value) + p.origin(f.At)
}

func (p *printer) mebibytes(f fact.Fact[int64]) string {
	f.Value >>= 20
	return factText(p, f)
}

func (p *printer) config(list []fact.Property) (text string) {
	for _, property := range list {
		text += " " + property.Name + "=" + property.Value + p.origin(property.At)
	}
	return text
}

// Describe prints all that the readers have found, with its origins.
func Describe(_ *testing.T, d *inventory.Description) string {
	p, c := &printer{}, d.Cluster
	lines := []string{"cluster" + p.own(c.At) + fields("name", c.Name, "by", c.ManagedBy, "release", factText(p, c.Release),
		"metadata", factText(p, c.MetadataVersion), "zookeeper", c.ZooKeeper, "brokers", p.origin(c.BrokersAt),
		"controllers", p.origin(c.ControllersAt), "racks", factText(p, c.RackAware), "tls", factText(p, c.TLS)) + p.config(c.Config)}
	for _, n := range c.Nodes {
		m := n.Machine
		lines = append(lines, "node"+fields("id", factText(p, n.ID), "broker", n.Broker, "controller", n.Controller,
			"zones", strings.Join(n.Zones, ",")+p.origin(n.ZonesAt), "spread", n.Spread, "ephemeral", factText(p, n.Ephemeral),
			"type", factText(p, m.Type), "millicores", factText(p, m.MilliCores),
			"memoryMiB", p.mebibytes(m.MemoryBytes), "heapMiB", p.mebibytes(m.HeapBytes), "diskMiB", p.mebibytes(m.DiskBytes),
			"disks", factText(p, m.Disks), "diskMiB/s", p.mebibytes(m.DiskBytesPerSecond), "grace", factText(p, n.GraceSeconds),
			"probe", factText(p, n.ProbeSeconds))+p.config(n.Config))
	}
	for _, t := range d.Topics {
		lines = append(lines, "topic "+t.Name+p.own(t.At)+fields("partitions", factText(p, t.Partitions), "factor", factText(p, t.Factor),
			"replicas", t.Replicas, "degraded", t.Degraded, "without-elr", t.WithoutELR)+p.config(t.Config))
	}
	for _, g := range d.Groups {
		lines = append(lines, "group "+g.Name+p.own(g.At)+fields("members", factText(p, g.Members), "assignor", g.Assignor,
			"partitions", g.Partitions))
	}
	for _, c := range d.Clients {
		role := map[clientconfig.Role]string{clientconfig.RoleProducer: "producer ", clientconfig.RoleConsumer: "consumer "}[c.Role]
		lines = append(lines, role+c.Name+p.own(c.At)+fields("library", c.Library.Value,
			"topics", strings.Join(c.Topics, ",")+p.origin(c.TopicsAt), "group", factText(p, c.Group), "one-bootstrap", factText(p, c.OneBootstrap),
			"threads", factText(p, c.Threads), "transactional", c.Transactional.Value, "static", c.Static.Value, "racks", c.Racks.Value)+
			p.config(c.Config))
	}
	for _, m := range d.Mirrors {
		lines = append(lines, "mirror "+m.Name+p.own(m.At)+fields("from", m.From, "to", m.To)+p.config(m.Config))
	}
	for _, s := range d.Sites {
		lines = append(lines, "site "+s.Name+p.own(s.At)+fields("cluster", p.origin(s.Cluster.At), "nodes", len(s.Cluster.Nodes)))
	}
	for i, reason := range p.reasons {
		lines = append(lines, fmt.Sprintf("?%d %s", i+1, reason))
	}
	for _, g := range d.Notes.Gaps() {
		has := func(part fact.Reach) bool { return g.Reach&part != 0 }
		lines = append(lines, "gap"+fields("overrides", has(fact.Overrides), "brokers", has(fact.OfBrokers),
			"topics", has(fact.OfTopics), "producers", has(fact.OfProducers), "consumers", has(fact.OfConsumers),
			"restarts", has(fact.InRestarts), "failovers", has(fact.InFailovers))+
			": "+g.Error())
	}
	for _, n := range d.Notes.List {
		if !n.IsGap() {
			lines = append(lines, "! "+n.Error())
		}
	}
	return withCounts(lines)
}

// withCounts prints equal neighbours once, and leaves out the lines that have only a title.
func withCounts(lines []string) (text string) {
	count := 0
	for i, line := range lines {
		count++
		if i+1 < len(lines) && lines[i+1] == line {
			continue
		}
		if count > 1 {
			text += fmt.Sprintf("%d x ", count)
		}
		if strings.Contains(line, " ") {
			text += line + "\n"
		}
		count = 0
	}
	return text
}

func describeKeys(d *inventory.Description) (text string) {
	add := func(owner string, keysOf inventory.KeysFunc, names ...string) {
		for i := 0; keysOf != nil && i < len(names); i++ {
			for _, k := range keysOf(names[i], "V") {
				text += fmt.Sprintf("%s %s: %s/%s=%s%s\n", owner, names[i], k.Section, k.Name, k.Value, fields("root", k.FromRoot, "item", k.IsItem))
			}
		}
	}
	add("cluster", d.Cluster.Keys, inventory.SettingRacks, "min.insync.replicas")
	for _, t := range d.Topics {
		add(t.Name, t.Keys, inventory.SettingFactor, inventory.SettingPartitions, "retention.ms")
	}
	for _, c := range d.Clients {
		add(c.Name, c.Keys, "batch.size", "request.timeout.ms", clientconfig.AuthRetryInterval)
	}
	for _, m := range d.Mirrors {
		for name := range strings.FieldsSeq("topics tasks.max offset.flush.interval.ms sync.group.offsets.enabled producer.acks " +
			"consumer.fetch.min.bytes") {
			k := m.KeyOf(name)
			text += fmt.Sprintf("%s %s: %s %s/%s\n", m.Name, name, k.At, k.Section, k.Name)
		}
	}
	return text
}
