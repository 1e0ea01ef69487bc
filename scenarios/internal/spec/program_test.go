package spec

import (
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
		`program:
  instances: 2
  work:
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
		"program: { work: [{ from: order }] }":                                        "orders",
		"program: { work: [{ from: orders, to: invoices }] }":                         `needs the key "match"`,
		"program: { work: [{ from: orders, to: orders, match: key }] }":               "another topic",
		"program: { work: [{ from: orders, match: key }] }":                           `need the key "to"`,
		"program: { work: [{ from: orders, to: invoices, match: id }] }":              "json:FIELD",
		`program: { work: [{ from: orders, to: invoices, match: "{partition}" }] }`:   "needs {offset}",
		`program: { work: [{ from: orders, to: invoices, match: key, in: header }] }`: "header:NAME",
		"timeline: [{ at: 1s, fault: kill, target: { clients: program-2 } }]":         "program-1",
		"timeline: [{ at: 1s, fault: power_loss, target: program }]":                  "the program can be the target of",
		"timeline: [{ at: 1s, within: 9s, fault: kill, target: program }]":            "could begin at 10s",
		"timeline: [{ at: 1s, when: commit, fault: kill, target: program }]":          "after_commit",
	} {
		if _, err := Load([]byte(programBase+more), "service.yaml"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", more, err, want)
		}
	}
}
