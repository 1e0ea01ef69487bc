package support

import (
	"cmp"
	"flag"
	"fmt"
	"math/bits"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

var update = flag.Bool("update", false, "write docs/appendix/support.md again")

const engineNames = "simulator | brokerd | Kafka in real time | kafkatest | virtual time | Kafka in virtual time | deployment"

const pageStart = `# Where each event and key works

<!-- make docs writes this page from the table in internal/scenario/support. -->

A scenario runs in the simulator, or [on real processes](../real-clusters/real.md) of brokerd or Apache Kafka.
A Go test can also inject a scenario's events into [kafkatest](../services/kafkatest.md), and your own program can run
[in virtual time](../services/virtual-time.md). So can [Apache Kafka](../cluster/on-kafka.md).
A scenario also runs on [a deployment](../real-clusters/rehearse.md), which is a cluster that exists.
If your scenario uses an event or a key that is marked "no" below, simrun refuses the scenario before it starts anything.
The error says where the scenario uses that event or key.
[Real client libraries](../reference/real-runs.md#client-libraries) have a few limits of their own.

## Events

| event | ` + engineNames + ` | why not, and what to do instead |
|---|---|---|---|---|---|---|---|---|
`

const keysStart = `
## Keys

Real processes use this machine's hardware, so they ignore the keys that describe other hardware.
The report names those keys as not checked. Real processes also ignore the speed of the disks and the DNS cache.
kafkatest has no built-in clients, and takes only a scenario's cluster and topics.

| section | key | ` + engineNames + ` | why not, and what to do |
|---|---|---|---|---|---|---|---|---|---|
`

func cells(lacking Engines, word string) (text string) {
	for engine := Simulator; engine <= Deployment; engine <<= 1 {
		text += map[bool]string{true: " yes |", false: " " + word + " |"}[lacking&engine == 0]
	}
	return text
}

func rowsOf(verb string) string {
	var lacking Engines
	var advice []string
	own := slices.DeleteFunc(slices.Clone(eventLimits), func(l eventLimit) bool { return !l.hasVerb(verb) })
	for _, l := range own {
		if l.form == "" {
			where := map[Engines]string{
				Kafkatest: "in kafkatest, ", Virtual: "for a program, ", VirtualKafka: "for Kafka in virtual time, ", Deployment: "on a deployment, ",
			}[l.lacking]
			lacking, advice = lacking|l.lacking, append(advice, where+l.advice)
		}
	}
	rows := fmt.Sprintf("| `%s` |%s %s |\n", verb, cells(lacking, "no"), strings.Join(advice, "; "))
	for _, l := range own {
		if strings.Contains(l.form, "clients") || strings.Contains(l.form, "consumers") {
			l.lacking |= Kafkatest
		}
		if l.form != "" {
			rows += fmt.Sprintf("| `%s` %s |%s %s |\n", verb, l.form, cells(lacking|l.lacking, "no"), l.advice)
		}
	}
	return rows
}

func TestPage(t *testing.T) {
	const path = "../../../docs/appendix/support.md"
	page := pageStart
	for _, verb := range slices.Sorted(slices.Values(spec.Verbs())) {
		page += rowsOf(verb)
	}
	page += keysStart
	for _, l := range keyLimits {
		row := cells(l.lacking, map[bool]string{true: "ignored", false: "no"}[l.advice == ""])
		if !strings.HasPrefix(l.section, "cluster") || strings.Contains(l.key, "history") {
			columns := strings.Split(row, "|")
			columns[bits.TrailingZeros8(uint8(Kafkatest))] = " – "
			row = strings.Join(columns, "|")
		}
		page += fmt.Sprintf("| `%s` | %s |%s %s |\n", l.section, l.key, row, l.advice)
	}
	if *update {
		if err := os.WriteFile(path, []byte(page), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if written, _ := os.ReadFile(path); string(written) != page {
		t.Error("docs/appendix/support.md is stale; make docs writes it again")
	}
}

// Goal: the rows name verbs that exist, and the simulator lacks exactly the verbs that its loader leaves to simrun exec.
func TestVerbs(t *testing.T) {
	for _, l := range eventLimits {
		for verb := range strings.FieldsSeq(l.verbs) {
			if spec.FindVerb(verb).Name == "" {
				t.Error(verb)
			}
		}
	}
	for _, v := range spec.VerbTable() {
		if (InsteadOf(v.Name, Simulator) != "") != v.Traits().Has(spec.NeedsOwnProgram) {
			t.Error(v.Name)
		}
	}
}

// Goal: a form is refused on the engines that lack it, and on no other.
func TestRefusals(t *testing.T) {
	const text = `
name: a
duration: 20s
cluster: { zones: 2, controllers: 1, brokers: { count: 4, cores: 2 } }
topics: { t: { partitions: 1, replication.factor: 3 } }
workload:
  producers: [{ name: p, topic: t, rate: 1/s }]
  consumers: [{ name: c, group: g, topic: t, %s }]
timeline: [{ at: 1s, %s }]`
	const pause, disk = "for: 1s, fault: pause, target: { clients: ", "for: 1s, fault: disk, target: one, "
	for _, c := range []struct {
		consumer, event string
		lacking         Engines
	}{
		{"client: java", pause + "c }", 0},
		{"client: java", pause + "p }", Brokerd},
		{"", pause + "c-1 }", Brokerd},
		{"share: true", pause + "c }", Real},
		{"", disk + "full: true", Kafka},
		{"", disk + "full: true, latency: 1s", Real},
		{"", "for: 1s, fault: partition, shape: halves", 0},
		{"", "for: 1s, fault: link, zones: [a, b], reorder: 1%", Real},
		{"", "fault: poison_pill, partition: t/0", Kafka},
		{"client: java", "fault: poison_pill, partition: t/0", Real},
		{"", "operator: rolling_restart, target: { clients: c }", 0},
		{"", "operator: rolling_restart, target: { clients: c }, surge: 1", Real},
		{"", "operator: restart, target: one, change_ip: true", Real},
		{"", disk + "full: true, bandwidth: 1MB/s", Real},
		{"", disk + "full: true, iops: 10", Real},
		{"", disk + "full: true, error: 1%", Real},
		{"", "for: 1s, fault: link, zones: [a, b], latency: 1ms", 0},
		{"", "for: 1s, fault: link, zones: [a, b], duplicate: 1%, bandwidth: 1Gbit", Real},
		{"", "fault: poison_pill, partition: t/0, processing_time: 1s", Real},
		{"", "operator: reassign, partition: t/0, to: { nodes: [broker-1, broker-2, broker-4] }", 0},
		{"", "operator: reassign, topics: [t], to: brokers", Real},
		{"on_error: exit", "operator: restart, target: one", Real},
		{"", "for: 5s, fault: kill, target: { node: broker-1 } }, { at: 2s, fault: disk, target: { node: broker-1 }, lose: true", 0},
	} {
		loaded, err := spec.Load(fmt.Appendf(nil, text, cmp.Or(c.consumer, "count: 1"), c.event), "a.yaml")
		if err != nil {
			t.Fatal(err)
		}
		s := plan.Compile(loaded).Only()
		for _, engine := range []Engines{Simulator, Brokerd, Kafka} {
			if got := Refusals(s, engine); (got != nil) != (c.lacking&engine != 0) {
				t.Errorf("%+v on %d: %v", c, engine, got)
			}
		}
		if got := fmt.Sprint(Ignored(s, Kafka), Ignored(s, Simulator)); got != "[cores] []" {
			t.Error(got)
		}
	}
}

// Goal: a real run names each key that it cannot apply, as refused or as ignored, and a plain scenario has none.
func TestEveryKeyIsFound(t *testing.T) {
	const text = `
name: a
duration: 20s
cluster: { zones: 2, controllers: { count: 1 }, brokers: { count: 4 } }
topics: { t: { partitions: 1, replication.factor: 3 }, u: { partitions: 1, replication.factor: 3 } }
workload:
  producers: [{ name: p, topic: t, rate: 1/s }]
  consumers: [{ name: c, group: g, topic: t }]`
	const brokers, p, c = "cluster.brokers.", "workload.producers.p.", "workload.consumers.c."
	for _, setting := range []string{
		"", "known_bugs=[elect-trust-unclean-shutdown]", brokers + "count=20", "cluster.network.idle_timeout=1m",
		"cluster.offsets_history=1GB", "cluster.transactions_history=1GB", brokers + "liveness_probe={ kill_unless_serving_after: 60s }",
		brokers + "stop_time=5s", brokers + "start_time=5s", "cluster.controllers.start_time=5s", brokers + "cpu_speed=0.5",
		brokers + "machine=kafka.m7g.large", brokers + "cores=2", brokers + "memory=8GiB", brokers + "heap=1GiB", brokers + "tls=true",
		brokers + "open_files=5000", "cluster.disks.iops=3000", "cluster.disks.page_cache=1GiB", "cluster.disks.dirty_limit=100MiB",
		"cluster.disks.count=2", "cluster.disks.queue_depth=3", "cluster.network.flow=1Gbit",
		p + "topic=[t, u]", p + "message_sizes={ p50: 1KiB, p99: 2KiB, max: 3KiB }", p + "new_clients={ rate: 1/s }", p + "start_time=5s",
		p + "on_error=exit", p + "restart_backoff=10s", p + "cpu_speed=0.5",
		c + "new_clients={ rate: 1/s }", c + "start_time=5s", c + "restart_backoff=10s", c + "liveness_probe={ kill_unless_serving_after: 60s }",
		c + "state=1GB", c + "leave_group=false", c + "client=kafka-streams", c + "sink={ flush_every: 10s }", c + "cpu_speed=0.5",
	} {
		changed, err := []byte(text), error(nil)
		path, value, _ := strings.Cut(setting, "=")
		if setting != "" {
			changed, err = spec.Apply(changed, "a.yaml", []yamltree.Setting{{Path: path, Value: value}})
		}
		loaded, loadErr := spec.Load(changed, "a.yaml")
		if err := cmp.Or(err, loadErr); err != nil {
			t.Errorf("%s: %v", setting, err)
			continue
		}
		s := plan.Compile(loaded).Only()
		if named := slices.Concat(Refusals(s, Kafka), Ignored(s, Kafka)); (len(named) == 0) != (setting == "") {
			t.Errorf("%s: %q", setting, named)
		}
	}
}

// Goal: a row of the table refuses exactly its own form, and not a scenario that only looks like it.
func TestFormsAreToldApart(t *testing.T) {
	const text = `
name: a
duration: 20s
cluster: { zones: 3, controllers: 1, brokers: { count: 4 } }
topics: { t: { partitions: 1, replication.factor: 3 }, u: { partitions: 1, replication.factor: 3 } }
workload:
  producers: [{ name: p, topic: t, rate: 1/s }]
  consumers: [{ name: c, group: g, topic: t }, { name: d, group: h, topic: t }]`
	const p, c, ring = "workload.producers.p.", "workload.consumers.c.", "as a ring, a bridge of other"
	const old = "cluster.brokers.config={ windtunnel.kafka.release: 3.9 }"
	event := func(keys string) string { return "timeline=[{ at: 1s, " + keys + " }]" }
	split := func(shape string) string { return event("for: 1s, fault: partition, shape: " + shape) }
	pause := func(name string) string { return event("for: 1s, fault: pause, target: { clients: " + name + " }") }
	for _, row := range []struct {
		refusal  string
		settings []string
	}{
		{ring, []string{split("majorities-ring")}},
		{ring, []string{split("halves"), "cluster.zones=1"}},
		{ring, []string{split("majority"), "cluster.zones=1"}},
		{ring, []string{split("bridge"), "cluster.zones=4"}},
		{"", []string{split("bridge")}},
		{"", []string{event("for: 1s, fault: partition, between: [[broker-1], [broker-2]]"), "cluster.zones=1"}},
		{"consumers with copy_to", []string{pause("c"), c + "copy_to=u"}},
		{"", []string{pause("d"), c + "share=true", "workload.consumers.d.client=java"}},
		{"", []string{pause("p"), p + "client=java"}},
		{"", []string{event("fault: poison_pill, partition: t/0"), c + "client=java", c + "topic=u"}},
		{"other than full or lose", []string{event("fault: disk, target: one, bitflip: 1")}},
		{"of software", []string{old, event("operator: upgrade, software: 4.4")}},
		{"scale", []string{"scale=1/2"}},
		{"", []string{"scale=1/1"}},
		{"compressibility", []string{p + "compressibility=50%", p + "config={ compression.type: lz4 }"}},
		{"", []string{p + "config={ compression.type: lz4 }"}},
		{"", []string{p + "topic=[t]"}},
		{"state, leave_group", []string{c + "state=1GB", c + "leave_group=true"}},
		{"state, leave_group", []string{c + "client=kafka-streams", c + "leave_group=true"}},
		{"copy_to without transactions", []string{c + "copy_to=u", c + "copy_mode=at_least_once"}},
		{"", []string{c + "copy_to=u"}},
	} {
		var settings []yamltree.Setting
		for _, setting := range row.settings {
			path, value, _ := strings.Cut(setting, "=")
			settings = append(settings, yamltree.Setting{Path: path, Value: value})
		}
		changed, err := spec.Apply([]byte(text), "a.yaml", settings)
		loaded, loadErr := spec.Load(changed, "a.yaml")
		if err := cmp.Or(err, loadErr); err != nil {
			t.Errorf("%q: %v", row.settings, err)
			continue
		}
		engine := map[bool]Engines{true: Kafka, false: Brokerd}[slices.Contains(row.settings, old)]
		got := strings.Join(Refusals(plan.Compile(loaded).Only().FullSize, engine), "\n")
		if (got == "") != (row.refusal == "") || !strings.Contains(got, row.refusal) {
			t.Errorf("%q: got %q, want %q", row.settings, got, row.refusal)
		}
	}
}
