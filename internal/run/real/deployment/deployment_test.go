package deployment

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// sixBrokers has the brokers 10 to 15 in three racks, and the dedicated controllers 101 to 103.
func sixBrokers() *Cluster {
	c := &Cluster{ID: "id"}
	for i := range int32(6) {
		c.Nodes = append(c.Nodes, Node{ID: 10 + i, Host: "h", Port: 9092, Rack: []string{"z", "b", "x"}[i%3], IsBroker: true})
	}
	for i := range int32(3) {
		c.Nodes = append(c.Nodes, Node{ID: 101 + i, Rack: []string{"z", "b", "x"}[i], IsController: true})
	}
	return c
}

const scenarioText = `
name: a
duration: 60s
cluster: { zones: [a, b, c], controllers: 3, brokers: 3 }
topics: { orders: { partitions: 1, replication.factor: 3, replicas: [[3, 1, 2]] }, copies: { partitions: 1, replication.factor: 3 } }
workload:
  producers: [{ name: shop, topic: orders, rate: 1/s }]
  consumers:
    - { name: a, group: billing, topic: orders, stop_at: 21s }
    - { name: b, topic: orders, copy_to: copies, config: { group.id: copiers } }
timeline: [%s]
expect: { thresholds: { consumer_lag: { billing: "max<100" } } }`

func rehearsalOf(t *testing.T, c *Cluster, timeline string) *Rehearsal {
	t.Helper()
	s, err := spec.Load(fmt.Appendf(nil, scenarioText, timeline), "a.yaml")
	if err != nil {
		t.Fatal(err)
	}
	commands := NoCommands()
	commands.Node = CommandSet{Kill: "true", Start: "true"}
	r := &Rehearsal{layout: newLayout(c, s.Cluster.Zones), session: &session{journal: journal{Cluster: c, Commands: commands}}}
	if r.Scenario, err = r.layout.fit(s, s.Cluster, "p-"); err != nil {
		t.Fatal(err)
	}
	r.Compiled = r.layout.compile(r.Scenario)
	return r
}

// Goal: a scenario gets the cluster's nodes and ids, and no topic or group keeps a name that another user of the cluster could have.
func TestScenarioFitsTheCluster(t *testing.T) {
	r := rehearsalOf(t, sixBrokers(), `{ at: 1s, for: 1s, fault: kill, target: { leader_of: orders/0 } },
		{ at: 9s, for: 1s, fault: kill, target: { coordinator_of: billing } }, { at: 20s, operator: delete_records, partition: orders/0 },
		{ at: 21s, operator: alter_config, topic: orders, config: { retention.ms: 1 } },
		{ at: 22s, operator: reset_offsets, group: billing, topic: orders, to_earliest: true }`)
	if diff := cmp.Diff(map[string]string{"a": "x", "b": "b", "c": "z"}, r.layout.racks); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff(spec.Assignment{{12, 10, 11}}, r.Compiled.Topics[0].Replicas); diff != "" {
		t.Error(diff)
	}
	if got := listNodes(r.nodesOf(&spec.Target{Kind: spec.TargetZone, Zone: "a"})); got != "node 12 (h:9092), node 15 (h:9092), node 103" {
		t.Errorf("zone a has %s", got)
	}
	text := strings.NewReplacer("p-orders", "", "p-copies", "", "p-billing", "", "p-copiers", "").Replace(string(spec.Marshal(r.Scenario)))
	for _, name := range []string{"orders", "copies", "billing", "copiers"} {
		if strings.Contains(text, name) {
			t.Errorf("%s has kept its name:\n%s", name, spec.Marshal(r.Scenario))
		}
	}
}

// Goal: a timeline is refused exactly if it can stop the writes to another topic, or take the controllers' majority.
func TestWhichTimelinesAreRefused(t *testing.T) {
	const zoneA, zoneB = "fault: kill, target: { zone: a }", "fault: kill, target: { zone: b }"
	const leader, offline, majority = "target: { leader_of: orders/0 }", "offline", "majority"
	spread := []int32{10, 11, 12}
	for _, c := range []struct {
		timeline string
		replicas []int32
		minISR   int
		want     string
	}{
		{"{ at: 1s, for: 5s, " + zoneA + " }", spread, 2, ""},
		{"{ at: 1s, for: 5s, " + zoneA + " }", spread, 3, offline},
		{"{ at: 1s, for: 5s, " + zoneA + " }", []int32{12, 15, 10}, 2, offline},
		{"{ at: 1s, for: 5s, " + zoneA + " }", []int32{10}, 2, ""},
		{"{ at: 1s, for: 5s, " + zoneA + " }, { at: 6s, for: 5s, " + zoneB + " }", spread, 2, ""},
		{"{ at: 1s, for: 5s, " + zoneA + " }, { at: 5s, for: 5s, " + zoneB + " }", spread, 2, offline},
		{"{ at: 1s, " + zoneA + " }, { at: 30s, for: 5s, " + zoneB + " }", spread, 1, majority},
		{"{ at: 1s, for: 5s, fault: kill, " + leader + " }", []int32{15}, 1, offline},
		{"{ at: 1s, for: 5s, fault: pause, " + leader + " }, { at: 2s, for: 5s, fault: kill, " + leader + " }", spread, 2, ""},
		{"{ at: 1s, for: 5s, fault: pause, target: one }, { at: 2s, for: 5s, fault: kill, target: one }", spread, 2, offline},
		{"{ at: 1s, for: 5s, fault: kill, target: minority }", spread, 2, offline},
		{"{ at: 1s, operator: rolling_restart }", spread, 2, ""},
		{"{ at: 1s, operator: restart, target: brokers }", spread, 1, offline},
		{"{ at: 1s, for: 5s, fault: kill, target: active_controller }", spread, 3, ""},
		{"{ at: 1s, for: 5s, " + zoneA + " }, { at: 2s, for: 5s, fault: kill, target: active_controller }", spread, 2, majority},
	} {
		r := rehearsalOf(t, sixBrokers(), c.timeline)
		partitions := []kmsg.MetadataResponseTopicPartition{{Replicas: c.replicas, ISR: c.replicas}}
		theirs := []topic{{name: "theirs", minISR: c.minISR, partitions: partitions}}
		got := ""
		for _, e := range r.nodeEvents() {
			if err := r.Cluster.checkLoss(theirs, r.lossAt(e, r.nodeEvents())); err != nil {
				got = err.Error()
			}
		}
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

// Goal: a loss leaves a majority of five voters, of which a fault that chooses brokers can hit only those that are brokers too.
func TestMajorityOfFiveVoters(t *testing.T) {
	c := &Cluster{}
	for id := range int32(5) {
		c.Nodes = append(c.Nodes, Node{ID: id, IsController: true, IsBroker: id < 2})
	}
	for _, one := range []struct {
		loss      loss
		isRefused bool
	}{
		{loss{anyVoters: 2}, false}, {loss{anyVoters: 3}, true}, {loss{anyBrokers: 3}, false}, {loss{nodes: []int32{4}, anyBrokers: 2}, true},
	} {
		if err := c.checkLoss([]topic{{name: "other"}}, one.loss); (err != nil) != one.isRefused {
			t.Errorf("%+v: %v", one.loss, err)
		}
	}
}

// Goal: a fault of a zone is refused if simrun cannot know the zone's nodes.
func TestZonesMustBeKnown(t *testing.T) {
	for node, want := range map[int]string{0: "broker.rack", 6: "under controllers"} {
		c := sixBrokers()
		c.Nodes[node].Rack = ""
		r := rehearsalOf(t, c, "{ at: 1s, for: 5s, fault: zone_outage, target: { zone: a } }")
		if err := r.checkTarget(r.nodeEvents()[0]); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

// Goal: one missed probe is no outage, an outage counts from its first missed probe, and an earlier outage proves no later fault.
func TestWhatShowsAFault(t *testing.T) {
	c := &Cluster{Nodes: []Node{{ID: 1, IsBroker: true}, {ID: 2, IsBroker: true}}}
	o := &observer{cluster: c, nodes: map[int32]*nodeState{1: {}, 2: {}}}
	began, both := time.Now().Add(-time.Minute), []int32{1, 2}
	at := func(seconds time.Duration) time.Time { return began.Add(seconds * time.Second) }
	expect := func(step string, nodes []Node, since, wantFrom time.Time) {
		t.Helper()
		if from, isOut := o.outSince(nodes, since); isOut == wantFrom.IsZero() || !from.Equal(wantFrom) {
			t.Errorf("%s: out %t from %v", step, isOut, from.Sub(began))
		}
	}
	o.record(1, at(0), both, nil)
	o.record(2, at(0), both, nil)
	o.record(1, at(1), nil, os.ErrDeadlineExceeded)
	o.record(1, at(2), both, nil)
	o.record(1, at(3), nil, os.ErrDeadlineExceeded)
	expect("single missed probes", c.Nodes[:1], began, time.Time{})
	o.record(1, at(4), nil, os.ErrDeadlineExceeded)
	expect("two missed probes", c.Nodes[:1], began, at(3))
	if until := o.servedUntil(c.Nodes[:1]); !until.Equal(at(2)) || !o.servedUntil(c.Nodes).IsZero() {
		t.Errorf("the node has served until %v, want until its last response", until.Sub(began))
	}
	expect("one node of two", c.Nodes, began, time.Time{})
	o.record(1, at(5), both, nil)
	expect("a later fault", c.Nodes[:1], time.Now().Add(time.Second), time.Time{})
	if !o.serves(1, at(4)) || o.serves(1, at(5)) {
		t.Error("only a later probe shows that a node is back")
	}
	o.record(1, at(6), []int32{1}, nil)
	o.record(2, at(6), both, nil)
	expect("a fenced broker that responds", c.Nodes[1:], began, began)
	if o.serves(2, began) {
		t.Error("a fenced broker serves")
	}
	o.record(1, at(7), nil, os.ErrDeadlineExceeded)
	if !o.serves(2, began) {
		t.Error("the last response of a silent broker still counts")
	}
}

func TestFileOfCommands(t *testing.T) {
	for text, want := range map[string]string{
		"node: { kill: a }":                        "c.yaml:1:15: simrun could not heal this fault; add the command node.start",
		"zone: { pause: a }\nnode: { resume: b }":  "",
		"zone: { start: a }\nnode: { stop: b }":    "node.start",
		"node: { kil: a, start: b }":               "kill",
		"timeout: 0s":                              "from 1s",
		"controllers: [{ id: first, zone: east }]": "node.id",
	} {
		if _, err := ParseCommands([]byte(text), "c.yaml"); (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
	examples, _ := filepath.Glob("../../../../deploy/commands/*.yaml")
	for _, path := range examples {
		text, _ := os.ReadFile(path)
		if c, err := ParseCommands(text, path); err != nil || c.Recovery != 10*time.Minute || c.Node.Start == "" {
			t.Errorf("%s: %v", path, err)
		}
	}
	if len(examples) != 3 {
		t.Errorf("the examples are %v", examples)
	}
}

// Goal: the names that a cluster reports reach a command as data, and a zone's command takes the place of those of its nodes.
func TestTargetsStayText(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("there is no /bin/sh")
	}
	const rack = `$(touch x); "'`
	c := NoCommands()
	c.Dir, c.Node.Kill = t.TempDir(), `printf '%s|' "$NODE_ID" "$NODE_HOST" "$NODE_PORT" "$NODE_ROLES" "$ZONE"; exit 3`
	f := &fault{Zone: rack, Nodes: []Node{{ID: 7, Host: "`h`", Port: 1, Rack: rack, IsBroker: true}}}
	if err := c.run(kill, f); !strings.HasSuffix(fmt.Sprint(err), "exit status 3: 7|`h`|1|broker|"+rack+"|") {
		t.Error(err)
	}
	c.Zone.Kill, f.Nodes = `echo "$ZONE|$NODE_IDS"; false; echo goes on`, append(f.Nodes, Node{ID: 8})
	if err := c.run(kill, f); !strings.HasSuffix(fmt.Sprint(err), rack+"|7 8") {
		t.Error(err)
	}
	if files, _ := os.ReadDir(c.Dir); len(files) > 0 {
		t.Errorf("the rack has run as a command: %v", files)
	}
}
