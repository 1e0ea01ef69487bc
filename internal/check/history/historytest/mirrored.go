package historytest

import (
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/internal/check/crosscluster"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// mirroredBase has one partition, which a mirror copies under the same name. Its only event is the failover of all clients.
const mirroredBase = `
name: scripted
duration: 10m
clusters:
  main: { zones: 3, controllers: 1, brokers: { count: 3, config: { min.insync.replicas: 2 } } }
  standby: { zones: 3, controllers: 1, brokers: { count: 3, config: { min.insync.replicas: 2 } } }
topics: { orders: { cluster: main, partitions: 1, replication.factor: 3 } }
mirrors:
  - name: mm2
    from: main
    to: standby
    config: { replication.factor: 3, replication.policy.class: IdentityReplicationPolicy, sync.group.offsets.enabled: true }
workload:
  producers: [{ name: shop, topic: orders, rate: 1/s, message_size: 100B }]
  consumers: [{ name: reader, group: readers, topic: orders, config: { auto.offset.reset: earliest } }]
timeline: [{ at: 60s, operator: fail_over, to: standby, offsets: synced }]
checks: { porcupine: 0% }
`

// Mirrored is the script of two clusters with one clock, and of the mirror between them.
type Mirrored struct {
	Plan          *plan.Plan
	Tracker       *crosscluster.Tracker
	Mirror        *crosscluster.Mirror
	Main, Standby *Script
}

// NewMirrored is New for two clusters.
func NewMirrored(tb testing.TB, changes ...string) *Mirrored {
	tb.Helper()
	now := &scriptClock{now: history.Origin}
	m := &Mirrored{Plan: compile(tb, mirroredBase, changes), Main: &Script{time: now}, Standby: &Script{time: now}}
	m.Main.History = history.New(history.Config{Plan: m.Plan.Clusters[0], Clock: now})
	m.Standby.History = history.New(history.Config{Plan: m.Plan.Clusters[1], Clock: now, Beside: m.Main.History})
	m.track()
	return m
}

func (m *Mirrored) track() {
	m.Tracker = crosscluster.New(m.Plan, []*history.History{m.Main.History, m.Standby.History})
	m.Mirror = m.Tracker.Mirrors[0]
	m.Main.Tracked, m.Standby.Tracked = m.Tracker.Clusters[0], m.Tracker.Clusters[1]
}

// Preload gives the main cluster some records of history. It must be the script's first step.
func (m *Mirrored) Preload(records int64) {
	m.Main.History.Preload(history.At(0, 0), records)
	m.Main.logs[0] = make([]lin.BatchID, records)
	m.track()
}

// Copy lets the mirror read the records at some offsets of the main cluster, and write each of them to the standby.
func (m *Mirrored) Copy(offsets ...int64) {
	at, now := history.At(0, 0), m.Main.Now()
	for _, offset := range offsets {
		m.Mirror.Read(&crosscluster.Read{Partition: at, Offset: offset, Count: 1, Batch: m.Main.logs[0][offset], Fetched: now})
		batch := m.Standby.newBatch(0, history.Seconds(now))
		copied := &crosscluster.Copy{Batch: batch.ID, Source: at, Of: []history.Offsets{{From: offset, To: offset + 1}}}
		m.Standby.CopySent(batch)
		m.Mirror.Sent(copied)
		ack := m.Standby.appendToLog(batch)
		m.Standby.CopyAcked(batch, ack)
		m.Mirror.Acked(copied, ack, false)
	}
}

// FailOver moves all clients to the standby, at once.
func (m *Mirrored) FailOver() *crosscluster.Failover {
	events, now := m.Standby.Plan.Timeline, m.Main.Now()
	event := &events[slices.IndexFunc(events, func(e plan.Event) bool { return e.Verb() == "fail_over" })]
	f := &crosscluster.Failover{Event: event, From: m.Main.Tracked, To: m.Standby.Tracked, Stalled: now, Began: now, Done: now}
	m.Tracker.Begin(f)
	f.GroupLeft(m.Main.Groups[0])
	m.Main.GroupLeft(m.Main.Groups[0])
	m.Standby.GroupArrived(m.Standby.Groups[0], now)
	f.Measure()
	return f
}

// LoseMain takes all replicas of the main cluster down for good.
func (m *Mirrored) LoseMain() { m.Main.Partition(history.At(0, 0)).Gone = true }

// ReadBack is the final read of the clusters that are not lost.
func (m *Mirrored) ReadBack() {
	for _, s := range []*Script{m.Main, m.Standby} {
		if !s.Partition(history.At(0, 0)).Gone {
			s.ReadBack(0)
		}
	}
}
