package live

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a fault without an effect makes its test inconclusive, unless that fault is allowed to have none.
func TestFaultWithoutAnEffect(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		e := h.inject("{fault: reset_connections, target: {zone: clients}}")
		h.check(reports.Inconclusive, "incomplete:1")
		h.Event(e.Number).AllowNoEffect()
		r := h.check(reports.Pass, "")
		h.wantText(r, "a step of the schedule")
		h.wantText(r, "none has produced or fetched a record")
	})
}

// Goal: an event that no client triggers makes the test inconclusive, also if it was armed before the test's mark.
func TestEventThatNeverBegins(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		kill := h.inject("{when: after_produce, fault: kill, target: {leader_of: orders/0}}")
		kill.AllowNoEffect()
		h.fail(Failure{API: "Produce", Error: "INVALID_RECORD", Topic: "invoices"})
		h.since = h.Mark()
		h.input(0, 1)
		h.must(h.send(h.client("shop"), 1))
		h.wantError(kill.Wait(h.ctx, time.Second), "never began")
		h.check(reports.Inconclusive, "incomplete:1 incomplete:1")
		h.wantError(kill.Wait(h.ctx, time.Second), "never began")
		h.since = h.Mark()
		h.check(reports.Pass, "")
	})
}

// Goal: an operator's action that the cluster refuses fails the wait, and makes the test inconclusive.
func TestRefusedAction(t *testing.T) {
	withCluster(t, 3, func(h *harness) {
		h.inject("{fault: kill, target: {node: broker-2}}")
		h.must(h.WaitHealthy(h.ctx, time.Minute))
		h.inject("{operator: move_leader, partition: orders/0, to: {node: broker-2}}")
		h.wantError(h.WaitHealthy(h.ctx, WaitMax), "an operator's action failed")
		h.check(reports.Inconclusive, "incomplete:1")
	})
}

// Goal: a fault after a produce destroys the response only if it hits the leader or the connection. A producer without
// idempotence then stores its record twice.
func TestFaultAtAMoment(t *testing.T) {
	for event, want := range map[string]int{
		"{when: after_produce, fault: kill, for: 1s, target: {leader_of: orders/0}}":  3,
		"{when: after_produce, fault: reset_connections, target: {zone: clients}}":    3,
		"{when: after_produce, fault: pause, for: 500ms, target: brokers}":            2,
		"{when: before_produce, fault: kill, for: 1s, target: {leader_of: orders/0}}": 2,
	} {
		withCluster(t, 1, func(h *harness) {
			shop := h.client("shop", kgo.DisableIdempotentWrite())
			h.must(h.send(shop, 0))
			e := h.inject(event)
			h.must(h.send(shop, 0))
			h.must(e.Wait(h.ctx, time.Second))
			if got := len(h.stored()); got != want {
				h.t.Errorf("%s: %d records, want %d", event, got, want)
			}
		})
	}
}

// Goal: a cluster is healthy once a dead broker has left the ISRs, and after the heal once the broker is back in them.
func TestWaitHealthy(t *testing.T) {
	withCluster(t, 3, func(h *harness) {
		wantInSync := func(replicas int) {
			h.must(h.WaitHealthy(h.ctx, time.Minute))
			topic, err := h.Topic("orders")
			h.must(err)
			if isr := topic.Partitions[0].ISR; len(isr) != replicas {
				h.t.Errorf("the ISR is %v, want %d replicas", isr, replicas)
			}
		}
		h.inject("{fault: kill, target: {leader_of: orders/0}}")
		h.wantError(h.WaitHealthy(h.ctx, 100*time.Millisecond), "not healthy")
		wantInSync(2)
		h.Heal()
		wantInSync(3)
	})
}

// Goal: a failure hits only the chosen requests, and keeps their records from the broker unless it is applied.
func TestFailureHitsTheChosenRequests(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		shop := h.client("shop", kgo.DisableIdempotentWrite())
		for _, c := range []struct {
			Failure
			failed []int // of four sends, to the partitions 0, 1, 0, 1
			stored int
		}{
			{Failure{}, []int{0}, 3},
			{Failure{Skip: 1, Times: 2, Broker: 1, ClientID: "shop"}, []int{1, 2}, 2},
			{Failure{Times: UntilHealed, Topic: "orders", Partitions: []int32{1}}, []int{1, 3}, 2},
			{Failure{Applied: true, Topic: "orders", Partitions: []int32{1}}, []int{1}, 4},
			{Failure{Applied: true, Topic: "invoices"}, nil, 4},
			{Failure{ClientID: "other"}, nil, 4},
		} {
			c.API, c.Error = "Produce", "INVALID_RECORD"
			before := len(h.stored())
			e := h.fail(c.Failure)
			var failed []int
			for i := range 4 {
				if errors.Is(h.send(shop, int32(i%2)), kerr.InvalidRecord) {
					failed = append(failed, i)
				}
			}
			e.Heal()
			if stored := len(h.stored()) - before; !slices.Equal(failed, c.failed) || stored != c.stored || e.Status().Hits != len(failed) {
				h.t.Errorf("%+v: %v failed, %d stored, %+v", c, failed, stored, e.Status())
			}
		}
	})
}

// Goal: the partitions of a request that a failure does not name get the broker's own response.
func TestFailureOfPartOfARequest(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		cl := h.client("billing")
		var offsets kadm.Offsets
		offsets.AddOffset("orders", 0, 0, -1)
		offsets.AddOffset("orders", 1, 0, -1)
		offsets.AddOffset("invoices", 0, 0, -1)
		for _, applied := range []bool{false, true} {
			h.fail(Failure{
				API: "OffsetCommit", Error: "POLICY_VIOLATION", Group: "billing", Topic: "orders", Partitions: []int32{1}, Applied: applied,
			})
			h.must(kadm.NewClient(cl).CommitAllOffsets(h.ctx, "audit", offsets))
			committed, err := kadm.NewClient(cl).CommitOffsets(h.ctx, "billing", offsets)
			h.must(err)
			var failed []string
			committed.EachError(func(o kadm.OffsetResponse) { failed = append(failed, fmt.Sprint(o.Topic, o.Partition)) })
			if len(committed.Sorted()) != 3 || !slices.Equal(failed, []string{"orders1"}) {
				h.t.Errorf("applied %t: %+v", applied, committed)
			}
		}
	})
}

// Goal: a commit begins an event with any target, and its response waits while the broker is paused.
func TestPauseAfterACommit(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		billing, rest := h.lagging(2)
		for i, target := range []string{"leader_of: orders/1", "coordinator_of: billing"} {
			h.inject("{when: after_commit, fault: pause, for: 500ms, target: {" + target + "}}")
			began := time.Now()
			h.commit(billing, rest[i])
			if took := time.Since(began); took < 500*time.Millisecond {
				h.t.Errorf("%s: the commit took %s", target, took)
			}
		}
	})
}

// Goal: a failure finds its topic or its group by name, among the others of a request.
func TestFailureFindsItsName(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		cl := h.client("admin")
		h.fail(Failure{API: "ListOffsets", Error: "POLICY_VIOLATION", Topic: "orders"})
		ends, err := kadm.NewClient(cl).ListEndOffsets(h.ctx, "orders", "invoices")
		h.must(err)
		h.must(ends["invoices"][0].Err)
		h.wantError(ends["orders"][0].Err, "POLICY_VIOLATION")

		e := h.fail(Failure{API: "DescribeGroups", Error: "POLICY_VIOLATION", Group: "billing"})
		for hits, groups := range [][]string{{"audit"}, {"audit", "billing"}} {
			_, err := cl.Broker(1).Request(h.ctx, &kmsg.DescribeGroupsRequest{Groups: groups})
			if err != nil || e.Status().Hits != hits {
				h.t.Errorf("%q: %+v, %v", groups, e.Status(), err)
			}
		}
	})
}

// Goal: a fault after a fetch begins once the consumer has its records.
func TestFaultAfterAFetch(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.input(0, 1)
		e := h.inject("{when: after_fetch, fault: pause, for: 500ms, target: brokers}")
		h.poll(h.client("billing", kgo.ConsumeTopics("orders")), 1)
		h.must(e.Wait(h.ctx, time.Second))
	})
}

// Goal: a schedule can tell an event that finds nothing to hit, which it skips, from an invalid event, which fails the test.
func TestEventWithoutATarget(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		for event, want := range map[string]bool{"{fault: kill, target: {coordinator_of: nobody}}": true, "{fault: kil}": false} {
			if _, err := h.Inject(event); err == nil || errors.Is(err, ErrNoTarget) != want {
				h.t.Errorf("%s: %v", event, err)
			}
		}
	})
}
