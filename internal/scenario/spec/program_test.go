package spec

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

const programBase = `
name: service
duration: 10s
cluster: { zones: [a], controllers: { count: 1 }, brokers: { per_zone: 3 } }
topics:
  orders: { partitions: 1, replication.factor: 1 }
  invoices: { partitions: 1, replication.factor: 1 }
`

// Goal: a scenario for the user's program loads without a workload, survives Marshal, and says that it needs simrun exec.
func TestProgramScenario(t *testing.T) {
	for _, more := range []string{
		"",
		"program: {}",
		"workload: { consumers: [{ name: reader, group: g, topic: orders }] }",
		producing(`value: '{"id": {{n}}}', key: "{{value.id}}", headers: { trace: "{{uuid}}" }`),
		"program: { ready: 'http://127.0.0.1:808{instance}/health', verify: ./check.sh }",
		"program: { ready: Started }\nexpect: { thresholds: { consumer_lag: max<5, produce_unavailability: { program: max<1s } } }",
		"program: { work: [{ from: made }] }\ntimeline: [{ at: 1s, fault: kill, target: { leader_of: made/3 } }]",
		`program:
  instances: 2
  work:
    - { from: orders, to: [invoices, dlq], match: key, in: [key, "header:id"], results: 0..1, order: key }
    - { from: orders, results: 1.. }
    - { from: orders, to: totals, aggregate: sum, of: "json:amount", value: "json:total" }
    - { from: orders, to: invoices, match: "{partition}-{offset}", in: header:source, guarantee: exactly_once }
    - { from: orders }
timeline:
  - { at: 1s, within: 2s, when: after_commit, fault: kill, target: program, restart_after: 1s }
  - { at: 2s, operator: restart, target: { clients: program-any } }
  - { at: 3s, for: 1s, fault: partition, shape: isolate, target: { clients: program-2 } }
  - { at: 4s, for: 1s, fault: pause, target: { coordinator_of: mine } }
expect: { program: { duplicated: none } }`,
	} {
		s, err := Load([]byte(programBase+more), "service.yaml")
		if err != nil {
			t.Fatalf("%s\n%v", more, err)
		}
		if err := s.NeedsProgram(); err == nil || !strings.Contains(err.Error(), "simrun exec") {
			t.Errorf("%s\nNeedsProgram: %v", more, err)
		}
		again, err := Load(Marshal(s), "service.yaml")
		if err != nil {
			t.Fatalf("%s\n%v", Marshal(s), err)
		}
		if !reflect.DeepEqual(s.Program, again.Program) || string(Marshal(s)) != string(Marshal(again)) {
			t.Errorf("%s\nbecame\n%s", Marshal(s), Marshal(again))
		}
	}
}

func TestProgramScenarioErrors(t *testing.T) {
	for more, want := range map[string]string{
		"program: { work: [{ from: a/b }] }":                                                 "orders",
		"program: { work: [{ from: orders, results: 2..1 }] }":                               "0..1",
		"program: { work: [{ from: orders, to: [a, b], match: key, in: [key, key, key] }] }": "one place for each",
		"program: { work: [{ from: orders, aggregate: count }] }":                            "one topic",
		"program: { work: [{ from: orders, to: a, aggregate: last }] }":                      `needs the key "match"`,
		"program: { ready: { url: localhost } }":                                             "http://",
		"program: {}\nexpect: { thresholds: { rebalances: { program: <2 } } }":               "measures only",
		producing("value: '{{id}}'"):                                                         "{{uuid}}",
		producing("value: '{{key}}'"):                                                        "cardinality",
		producing("key: a"):                                                                  `either "value" or "file"`,
		producing("file: none.jsonl"):                                                        "no such file",
		producing("value: a, headers: { b: '{{c}}' }"):                                       "{{c}}: unknown",
		"program: { work: [{ from: orders, to: invoices }] }":                                `needs the key "match"`,
		"program: { work: [{ from: orders, to: orders, match: key }] }":                      "another topic",
		"program: { work: [{ from: orders, match: key }] }":                                  `need the key "to"`,
		"program: { work: [{ from: orders, to: invoices, match: id }] }":                     "json:FIELD",
		`program: { work: [{ from: orders, to: invoices, match: "{partition}" }] }`:          "needs {offset}",
		`program: { work: [{ from: orders, to: invoices, match: key, in: header }] }`:        "header:NAME",
		"timeline: [{ at: 1s, fault: kill, target: { clients: program-2 } }]":                "program-1",
		"timeline: [{ at: 1s, fault: power_loss, target: program }]":                         "the program can be the target of",
		"timeline: [{ at: 1s, within: 9s, fault: kill, target: program }]":                   "could begin at 10s",
		"timeline: [{ at: 1s, when: commit, fault: kill, target: program }]":                 "after_commit",
	} {
		if _, err := Load([]byte(programBase+more), "service.yaml"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", more, err, want)
		}
	}
}

func producing(record string) string {
	return "workload: { producers: [{ name: shop, topic: orders, rate: 1/s, record: { " + record + " } }] }"
}

// Goal: a program may create all topics itself, and a name that looks mistyped gets a warning.
func TestTopicsOfTheProgram(t *testing.T) {
	cluster, _, _ := strings.Cut(programBase, "topics:")
	if _, err := Load([]byte(cluster+"program: { work: [{ from: a, to: b, match: key }] }"), "service.yaml"); err != nil {
		t.Error(err)
	}
	s, err := Load([]byte(programBase+"program: { work: [{ from: order }] }"), "service.yaml")
	if err != nil || !strings.Contains(strings.Join(s.Warnings(), " "), "Did you mean orders?") {
		t.Errorf("%+v, %v", s, err)
	}
}

// Goal: a file of values is read as editors save it.
func TestRecordFile(t *testing.T) {
	dir := t.TempDir()
	for _, text := range []string{"a\nb\n", "\ufeffa\r\n\r\nb", "a\rb\r"} {
		if err := os.WriteFile(filepath.Join(dir, "orders.txt"), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		s, err := Load([]byte(programBase+producing("file: orders.txt")), filepath.Join(dir, "service.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		if got := s.Workload.Producers[0].Record.Values; !reflect.DeepEqual(got, []string{"a", "b"}) {
			t.Errorf("%q became %q", text, got)
		}
	}
}
