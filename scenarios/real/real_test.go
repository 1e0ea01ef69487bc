package real

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/guarantee"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

var programs string // the folder of brokerd, if that has been built

func TestMain(m *testing.M) {
	os.Exit(func() int {
		defer func() { _ = os.RemoveAll(programs) }() // what is left lies in the temporary folder
		// They wait for processes more than they compute. The command line's -parallel is read later.
		if err := flag.Set("test.parallel", "6"); err != nil {
			panic(err)
		}
		return m.Run()
	}())
}

// builtBrokerd is the program, which is built once.
var builtBrokerd = sync.OnceValue(func() string {
	var err error
	if programs, err = os.MkdirTemp("", "real-"); err != nil {
		panic(err)
	}
	path := filepath.Join(programs, "brokerd")
	if out, err := exec.Command("go", "build", "-ldflags=-s -w", "-o", path, "../../cmd/brokerd").CombinedOutput(); err != nil {
		panic(fmt.Sprintf("build brokerd: %v\n%s", err, out))
	}
	return path
})

// Goal: what the real world is told to do happens, and what its clients see is
// judged. Method: the pieces on their own, then a small scenario on processes.

// TestBothWorlds runs a small scenario on processes: a topic grows, a group goes back, a broker is
// restarted, the leader of an added partition is killed, and so is a consumer, a disk is full and a follower's
// fetches are held back. Groups read, copy and share what is written. The group that goes back pauses for long enough to
// become empty even if its LeaveGroup is lost and its coordinator then fails.
func TestBothWorlds(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	s := scenariotest.Parse(t, `
name: both-worlds
duration: 26s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers: { per_zone: 1, config: { broker.session.timeout.ms: 3000, broker.heartbeat.interval.ms: 500 } }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
  invoices: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } }
groups:
  workers: { config: { share.auto.offset.reset: earliest } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 200/s, message_size: 100B, config: { acks: all, metadata.max.age.ms: 500 } }
  consumers:
    - { name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest, enable.auto.commit: false, metadata.max.age.ms: 500 } }
    - { name: audit, group: audit, topic: orders, pauses: [{ at: 9s, for: 16s }],
        config: { session.timeout.ms: 6000, auto.offset.reset: earliest, enable.auto.commit: false } }
    - { name: biller, group: billers, topic: orders, copy_to: invoices, config: { session.timeout.ms: 6000, isolation.level: read_committed, auto.offset.reset: earliest, enable.auto.commit: false, metadata.max.age.ms: 500 } }
    - { name: post, group: post, topic: invoices, config: { isolation.level: read_committed, auto.offset.reset: earliest, enable.auto.commit: false } }
    - { name: worker, group: workers, share: true, count: 2, topic: orders, release: 2%, config: { metadata.max.age.ms: 500 } }
timeline:
  - { at: 1s, operator: add_partitions, topic: orders, partitions: 5 }
  - { at: 2s, operator: restart, target: { leader_of: orders/2 } }
  - { at: 4s, for: 4s, fault: kill, target: { leader_of: orders/4 } }
  - { at: 9s, for: 2s, fault: kill, target: { clients: biller-1 } }
  - { at: 11s, operator: reset_offsets, group: audit, partition: orders/0, shift_by: -50 }
  - { at: 12s, for: 3s, fault: disk, target: { leader_of: orders/1 }, full: true }
  - { at: 17s, for: 500ms, fault: hold_rpc, api: Fetch, from: { follower_of: orders/0 }, to: { leader_of: orders/0 } }
`)
	options := Options{Brokerd: builtBrokerd(), Dir: filepath.Join(t.TempDir(), "cluster"), Seed: 1, Progress: func(string) {}}
	res, err := Run(t.Context(), s, options)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Run(t.Context(), s, options); err == nil || !strings.Contains(err.Error(), "earlier run") {
		t.Errorf("a second run in the folder of the first: %v", err)
	}
	// Each record is acknowledged, and so is its copy.
	if res.Verdict != reports.Pass || res.Records.Acked < 10400 || res.FaultsInjected != 7 || res.Records.Redelivered < 50 {
		t.Errorf("%s: %d acked, %d faults, %v %v %v", res.Verdict, res.Records.Acked,
			res.FaultsInjected, res.ReasonTexts(), res.Anomalies, res.ClientErrors)
	}
	for _, name := range []string{
		guarantee.ClaimExactlyOnce, guarantee.ClaimReadCommitted, guarantee.ClaimAcceptedOnce, guarantee.ClaimSingleHolder,
		guarantee.ClaimDeliveryCounts,
	} {
		if !slices.ContainsFunc(res.Claims, func(c reports.Claim) bool { return c.Name == name && c.Made && c.Held }) {
			t.Errorf("%s is not held", name)
		}
	}
	boots := 0
	for _, n := range res.Nodes {
		boots += n.Boots
	}
	if boots < len(res.Nodes)+3 {
		t.Errorf("%d boots of %d nodes: one was restarted, one killed, and one ought to have halted for its full disk", boots, len(res.Nodes))
	}
	if during := res.Latency.Produce.During; during.Count == 0 || during.Max < 500 {
		t.Errorf("latency during the fault %+v; a killed leader shows", during)
	}
}

// An interrupted run has no result, and says no more than that it was: neither while its cluster boots nor while it only
// waits for what is still to come.
func TestInterrupted(t *testing.T) {
	testtier.Long(t)
	s := scenariotest.Parse(t, `
name: interrupted
duration: 2s
cluster: { zones: [a], controllers: { count: 1 }, brokers: { per_zone: 1 } }
topics: { orders: { partitions: 1, replication.factor: 1 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: shared-iterations, records: 1, message_size: 100B }
`)
	for _, when := range []string{"starting the cluster", "waiting for the cluster to recover"} {
		t.Run(when, func(t *testing.T) {
			t.Parallel()
			ctx, interrupt := context.WithCancel(t.Context())
			res, err := Run(ctx, s, Options{Brokerd: builtBrokerd(), Dir: filepath.Join(t.TempDir(), "cluster"), Progress: func(text string) {
				if text == when {
					interrupt()
				}
			}})
			if err == nil || !strings.HasPrefix(err.Error(), "interrupted\nlogs and data are in ") {
				t.Errorf("%v, %v", res, err)
			}
		})
	}
}
