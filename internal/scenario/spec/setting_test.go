package spec

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

const settingsBase = `name: base
duration: 30s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
  orders.v2: { partitions: 4, replication.factor: 2 }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 100/s }
  consumers:
    - { name: reader, group: readers, topic: orders }
timeline:
  - { at: 10s, for: 5s, fault: pause, target: { node: broker-1 } }
expect:
  thresholds: { produce_errors: "==0" }
`

func applyText(text string, settings ...string) ([]byte, error) {
	var parsed []yamltree.Setting
	for _, one := range settings {
		s, err := yamltree.ParseSetting(one)
		if err != nil {
			return nil, err
		}
		parsed = append(parsed, s)
	}
	return Apply([]byte(text), "base.yaml", parsed)
}

func canonical(t *testing.T, text []byte) string {
	t.Helper()
	s, err := Load(text, "base.yaml")
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return string(Marshal(s))
}

// A setting gives the same scenario as the same edit in the file.
func TestApplyEqualsAnEdit(t *testing.T) {
	for _, test := range []struct{ settings, old, new string }{
		{"duration=1m", "30s", "1m"},
		{"cluster.brokers.config.broker.session.timeout.ms=4000", "brokers: {", "brokers: { config: { broker.session.timeout.ms: 4000 },"},
		{"cluster.disks.flush=every 10", "  zones:", "  disks: { flush: every 10 }\n  zones:"},
		{"topics.orders.config.min.insync.replicas=1", "replicas: 2", "replicas: 1"},
		{"topics.orders.replication.factor=2", "factor: 3", "factor: 2"},
		{"topics.orders.v2.partitions=5", "partitions: 4", "partitions: 5"},
		{"topics.new={partitions: 1, replication.factor: 1}", "workload:", "  new: { partitions: 1, replication.factor: 1 }\nworkload:"},
		{"workload.producers.shop.config.linger.ms=7", "rate: 100/s", "rate: 100/s, config: { linger.ms: 7 }"},
		{"workload.producers.0.rate=5/s", "100/s", "5/s"},
		{"workload.consumers.reader.topic=[orders, orders.v2]", "topic: orders }", "topic: [orders, orders.v2] }"},
		{"groups.readers.config.consumer.session.timeout.ms=50000", "workload:", "groups: { readers: { config: { consumer.session.timeout.ms: 50000 } } }\nworkload:"},
		{"timeline.0.for=2s", "for: 5s", "for: 2s"},
		{"timeline[0].target.zone=b", "node: broker-1", "zone: b"},
		{"timeline.0=null;timeline.0={at: 1s, for: 5s, fault: pause, target: {node: broker-1}}", "at: 10s", "at: 1s"},
		{"cluster.brokers.count=4", "brokers: { per_zone: 1", "brokers: { count: 4"},
		{"cluster.zones.2=z", "b, c]", "b, z]"},
		{"expect.thresholds.produce_errors=>=1", "==0", ">=1"},
		{"description=it's: #1 <ü>", "duration:", "description: \"it's: #1 <ü>\"\nduration:"},
		{"cluster.disks.flush=null;cluster.brokers.config.broker.session.timeout.ms=null", "", ""},
		{"cluster.brokers=3;cluster.brokers.config.num.io.threads=4", "brokers: { per_zone: 1",
			"brokers: { count: 3, config: { num.io.threads: 4 }"},
		{"cluster={zones: 3, controllers: {perZone: 1}, brokers: 3};cluster.brokers.per_zone=1;cluster.zones.2=z", "b, c]", "b, z]"},
		{"topics.orders.history=1GiB;topics.orders.history.message_size=2KiB", "3, config",
			"3, history: { size: 1GiB, message_size: 2KiB }, config"},
		{"workload.producers.0={name: shop, topic: orders, rate: 100/s, transaction: 1s};workload.producers.0.transaction.every=2s",
			"rate: 100/s", "rate: 100/s, transaction: 2s"},
		{"seed=2;seed=3", "duration:", "seed: 3\nduration:"},
	} {
		t.Run(test.settings, func(t *testing.T) {
			got, err := applyText(settingsBase, strings.Split(test.settings, ";")...)
			if err != nil {
				t.Fatal(err)
			}
			want := strings.Replace(settingsBase, test.old, test.new, 1)
			if diff := cmp.Diff(canonical(t, []byte(want)), canonical(t, got)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestApplyErrors(t *testing.T) {
	for _, test := range []struct{ setting, want string }{
		{"duration", "write PATH=VALUE"},
		{"duration=", "write duration=null"},
		{"cluster..zones=a", "empty key"},
		{"cluster.broker.count=3", `did you mean "cluster.brokers.count"?`},
		{"topics.order.partitions=3", `did you mean "topics.orders.partitions"?`},
		{"topics.orders.replication_factor=3", `did you mean "topics.orders.replication.factor"?`},
		{"topics.orders.min.insync.replicas=1", `did you mean "topics.orders.config.min.insync.replicas"?`},
		{"broker.session.timeout.ms=4000", `did you mean "cluster.brokers.config.broker.session.timeout.ms"?`},
		{"min.insync.replicas=1", `did you mean "topics.orders.config.min.insync.replicas"?`},
		{"cluster.disks.flsh=null", `did you mean "cluster.disks.flush"?`},
		{"expect.thresholds.produce_error=null", `did you mean "expect.thresholds.produce_errors"?`},
		{"linger.ms=1", `did you mean "workload.producers.shop.config.linger.ms"?`},
		{"partitions=6", `did you mean "topics.orders.partitions"?`},
		{"workload.producers.shops.rate=1/s", `did you mean "workload.producers.shop.rate"?`},
		{"timeline.1.for=1s", `timeline has no entry "1"; choose from: 0`},
		{"duration.unit=s", "duration is a single value"},
		{"topics.orders.config.min.insync.replica=1", `did you mean "min.insync.replicas"?`},
		{"topics.orders.partitions=many", "topics.orders.partitions=many: partitions must be a whole number"},
		{"cluster.behavior=windtunel", `did you mean "windtunnel"?`},
		{"cluster.zones=[a, b", "not valid YAML"},
		{"topics.orders.config.min.insync.replica=null", "nothing to remove"},
		{"cluster.zones=[a, b]", "base.yaml:8:"}, // three replicas no longer fit
	} {
		if _, err := applyText(settingsBase, test.setting); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: got %v, want %s", test.setting, err, test.want)
		}
	}
}

// A setting can correct a file, and an error that it leaves is reported where the file has it.
func TestApplyToABrokenFile(t *testing.T) {
	broken := strings.Replace(settingsBase, "100/s", "fast", 1)
	if _, err := applyText(broken, "workload.producers.shop.rate=1/s"); err != nil {
		t.Error(err)
	}
	_, want := Load([]byte(broken), "base.yaml")
	_, err := applyText(broken, "seed=2")
	if got := new(yamltree.Error); !errors.As(err, &got) || got.Error() != want.Error() {
		t.Errorf("got %v, want %v", err, want)
	}
}

// Printing the tree changes nothing but the key that is set.
func TestApplyKeepsEveryShippedScenario(t *testing.T) {
	testtier.Long(t)
	for _, file := range shipped(t) {
		text := read(t, file)
		name := mustLoad(t, text).Name
		got, err := Apply(text, name, []yamltree.Setting{{Path: "name", Value: name}})
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(canonical(t, text), canonical(t, got)); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

// Each listed setting addresses the value that it came from.
func TestSettingsCanBeApplied(t *testing.T) {
	s, err := Load([]byte(settingsBase), "base.yaml")
	if err != nil {
		t.Fatal(err)
	}
	settings := s.Settings()
	got, err := Apply([]byte(settingsBase), "base.yaml", settings)
	if err != nil || !slices.Contains(settings, yamltree.Setting{Path: "workload.producers.shop.rate", Value: "100/s"}) {
		t.Fatalf("%v: %v", settings, err)
	}
	if diff := cmp.Diff(string(Marshal(s)), canonical(t, got)); diff != "" {
		t.Error(diff)
	}
}

const abbreviatedBase = `name: base
duration: 30s
cluster: { zones: 3, controllers: 1, brokers: 3 }
defaults:
  topics: { partitions: 2, replicationFactor: 3 }
topics:
  "t-{1..3}": { config: &shared { retention.ms: 7d } }
  other: { config: *shared }
groups:
  "g-{1..3}": { config: { consumer.session.timeout.ms: 50000 } }
workload:
  producers:
    - name: pasted
      topic: other
      rate: 1/s
      config: |
        queue.buffering.max.ms=9
        batch.size=100
    - { name: listed, topic: other, rate: 1/s, config: [linger.ms=9, batch.size=100] }
  consumers:
    - { name: "c-{1..3}", group: "g-{1..3}", topic: "t-{1..3}" }
`

// A setting reaches what a file abbreviates, and changes nothing else.
func TestApplyToAnAbbreviatedFile(t *testing.T) {
	before, err := Load([]byte(abbreviatedBase), "base.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for settings, want := range map[string]string{
		"cluster.brokers.config.broker.session.timeout.ms=4000": "",
		"topics.t-2.partitions=5":                               "",
		"topics.other.config.retention.ms=60000":                "",
		"groups.g-2.config.consumer.session.timeout.ms=55000":   "",
		"workload.consumers.c-3.processing_time=1ms":            "",
		"workload.producers.pasted.config.linger.ms=1":          "",
		"workload.producers.listed.config.linger.ms=1":          "",
		"topics.t-{1..3}.partitions=5":                          "topics.t-1.partitions=5;topics.t-2.partitions=5;topics.t-3.partitions=5",
		"topics.t-1.partitions=2;defaults.topics.partitions=4":  "topics.t-2.partitions=4;topics.t-3.partitions=4;topics.other.partitions=4",
	} {
		text, err := applyText(abbreviatedBase, strings.Split(settings, ";")...)
		if err != nil {
			t.Errorf("%s: %v", settings, err)
			continue
		}
		after, _ := Load(text, "base.yaml")
		var changed []string
		for _, s := range after.Settings() {
			if !slices.Contains(before.Settings(), s) {
				changed = append(changed, s.String())
			}
		}
		if want == "" {
			want = settings
		}
		if got := strings.Join(changed, ";"); got != want || len(after.Settings()) < len(before.Settings()) {
			t.Errorf("%s changed %s", settings, got)
		}
	}
}

// Goal: each step has the place at which the file writes it, also in an anchor, a range, the defaults or pasted properties.
func TestFollow(t *testing.T) {
	for path, want := range map[string]string{
		"cluster.brokers.count":                      "cluster@3:1 brokers@3:38 count@3:47",
		"cluster.disks.flush":                        "cluster@3:1 disks@0:0 flush@0:0",
		"topics.t-2.replication.factor":              "topics@6:1 t-2@7:3 replication.factor@5:28",
		"topics.other.config.retention.ms":           "topics@6:1 other@8:3 config@8:12 retention.ms@7:35",
		"workload.producers.pasted.config.linger.ms": "workload@11:1 producers@12:3 pasted@13:7 config@16:7 linger.ms@17:9",
		"workload.consumers.c-3.racks":               "workload@11:1 consumers@20:3 c-3@21:9 racks@0:0",
		"topics.absent.partitions":                   "",
	} {
		var got []string
		for _, step := range Follow([]byte(abbreviatedBase), yamltree.Setting{Path: path, Value: "1"}) {
			got = append(got, fmt.Sprintf("%s@%d:%d", step.Key, step.Line, step.Column))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
}

// Goal: a scenario keeps the syntax on which YAML libraries differ.
func TestSyntaxThatLibrariesDifferOn(t *testing.T) {
	for written, want := range map[string]string{
		"description: http://host/?a=1": "http://host/?a=1",
		`description: "a\/b"`:           "a/b",
		`description: "\ud83d\ude00"`:   "😀",
		"description: &a.b text":        "text",
	} {
		text := "{ name: base, duration: 1s, cluster: { zones: 1, controllers: 1, brokers: 1 }, " + written +
			", topics: { t: { partitions: 1, replication.factor: 1 } }, workload: { producers: [{ name: p, topic: t, rate: 1/s }] } }"
		if got := mustLoad(t, []byte(text)).Description; got != want {
			t.Errorf("%s: got %q, want %q", written, got, want)
		}
	}
}
