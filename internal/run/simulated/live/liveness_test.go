package live

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/check/program"
	"github.com/windtunnel/windtunnel/internal/check/stuck"
	"github.com/windtunnel/windtunnel/reports"
)

// lagging returns a consumer that has fetched all records of orders/0 and committed the first, and the other records.
func (h *harness) lagging(behind int) (*kgo.Client, []*kgo.Record) {
	h.input(0, 1+behind)
	billing := h.consumer("billing")
	records := h.poll(billing, 1+behind)
	h.commit(billing, records[0])
	return billing, records[1:]
}

// Goal: a running group that stops committing fails each check, until its lag is allowed or it catches up.
func TestStuckGroup(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		billing, rest := h.lagging(2)
		h.wantText(h.check(reports.Fail, "stuck:2"), "has fetched that record")
		h.check(reports.Fail, "stuck:2")
		h.expect.AllowLag = true
		h.wantText(h.check(reports.Pass, ""), "whether group billing is stuck")
		h.expect.AllowLag = false
		h.commit(billing, rest...)
		h.check(reports.Pass, "")
	})
}

// Goal: a lag that has failed one test fails the next test only if it grows.
func TestLagOfAnEarlierTest(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.lagging(1)
		h.check(reports.Fail, "stuck:1")
		h.since = h.Mark()
		h.check(reports.Pass, "")
		h.input(0, 1)
		h.check(reports.Fail, "stuck:2")
	})
}

// Goal: a closed consumer is not stuck, and the result names its lag.
func TestLagOfAClosedConsumer(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		billing, _ := h.lagging(2)
		billing.Close()
		h.wantText(h.check(reports.Pass, ""), "why group billing has not committed 2 records")
	})
}

// Goal: a consumer that never commits may be done if it has fetched everything, and is stuck if it has not.
func TestConsumerThatNeverCommits(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.input(0, 2)
		h.consumer("billing") // it fetches once, and then waits for a poll
		h.advance(time.Second)
		h.check(reports.Inconclusive, "stuck:2")
		h.input(0, 1)
		h.check(reports.Fail, "stuck:3")
	})
}

// Goal: a group that starts at the latest offset owes only the later records.
func TestGroupThatStartsAtTheEnd(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.input(0, 2)
		billing := h.consumer("billing", kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
		h.advance(time.Second)
		h.expect.Expect.AllowSkipped = true
		h.check(reports.Pass, "skipped_by_reset:2")
		h.input(0, 1)
		h.poll(billing, 1)
		h.check(reports.Inconclusive, "stuck:1 skipped_by_reset:2")
	})
}

// Goal: a client that commits without joining can be stuck only if it also fetches. An admin client does not fetch.
func TestCommitsWithoutAMember(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.input(0, 2)
		cl := h.client("billing", kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
		var offsets kadm.Offsets
		offsets.AddOffset("orders", 0, 0, -1)
		h.must(kadm.NewClient(cl).CommitAllOffsets(h.ctx, "billing", offsets))
		h.check(reports.Pass, "")
		cl.AddConsumeTopics("orders")
		h.poll(cl, 2)
		h.check(reports.Fail, "stuck:2")
	})
}

// Goal: a stuck consumer that a fault has disconnected does not pass as closed while it waits to reconnect. A consumer
// that never returns is closed, and does not delay the next test.
func TestConsumerThatAFaultHasDisconnected(t *testing.T) {
	for _, returns := range []bool{true, false} {
		withCluster(t, 1, func(h *harness) {
			h.input(0, 2)
			cl := h.client("billing", kgo.ConsumeTopics("orders"))
			h.must(kadm.NewClient(cl).CommitAllOffsets(h.ctx, "billing", kadm.OffsetsFromRecords(*h.poll(cl, 2)[0])))
			h.inject("{fault: kill, target: brokers}")
			h.advance(time.Second)
			cl.Close() // the cluster sees only that the client is silent
			h.advance(15 * time.Second)
			if returns {
				back := h.client("billing")
				time.AfterFunc(8*time.Second, func() { _ = back.Ping(h.ctx) }) // the check shows whether it worked
				h.check(reports.Fail, "stuck:1")
				return
			}
			h.wantText(h.check(reports.Pass, ""), "its consumers are closed")
			h.since = h.Mark()
			began := time.Now()
			h.check(reports.Pass, "")
			if took := time.Since(began); took >= settleTime {
				h.t.Errorf("the next check took %s", took)
			}
		})
	}
}

// Goal: a check waits for a slow consumer, for as long as each commit comes within the settle time.
func TestSlowConsumerIsNotStuck(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		billing, rest := h.lagging(25)
		go func() {
			for _, r := range rest {
				h.advance(settleTime / 2)
				_ = billing.CommitRecords(h.ctx, r) // the check shows whether it worked
			}
		}()
		if r := h.check(reports.Pass, ""); *r.Program.Lag != 0 {
			h.t.Error(r.Text("the start"))
		}
	})
}

// Goal: a wait covers the groups that it names, or else all, and does not end well for a group that does not exist.
func TestWaitForGroups(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		wait := func(groups ...string) error { return h.WaitForWork(h.ctx, h.since, &h.expect, groups) }
		h.wantError(wait(), "no client reads a topic")
		billing, _ := h.lagging(1)
		audit := h.consumer("audit")
		h.commit(audit, h.poll(audit, 2)...)
		h.must(wait("audit"))
		h.wantError(wait("audti"), `did you mean "audit"`)
		billing.Close()
		h.wantError(wait(), "group billing is at orders/0 offset 1")
		h.since = h.Mark()
		h.must(wait())
	})
}

// Goal: a wait also covers the records that arrive while it waits.
func TestWaitCoversLaterRecords(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		billing, rest := h.lagging(1)
		waited := make(chan error, 1)
		go func() { waited <- h.WaitForWork(h.ctx, h.since, &h.expect, nil) }()
		h.advance(settleTime / 2)
		h.input(0, 1)
		h.commit(billing, rest...)
		h.wantError(<-waited, "offset 2")
	})
}

// Goal: a wait outlasts a fault that ends by itself, and gives up on a fault that does not.
func TestWaitDuringAFault(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		billing, _ := h.lagging(0)
		billing.Close()
		h.inject("{fault: kill, for: 5s, target: brokers}")
		h.must(h.WaitForWork(h.ctx, h.since, &h.expect, nil))
		h.inject("{fault: kill, target: brokers}")
		h.wantError(h.WaitForWork(h.ctx, h.since, &h.expect, nil), "has no leader")
	})
}

// Goal: a wait for a consumer that keeps making slow progress ends after ten settle times.
func TestWaitIsBounded(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.expect.Settle = 32 * time.Second
		billing, rest := h.lagging(12)
		go func() {
			for i := 0; i < len(rest) && h.advance(29*time.Second); i++ {
				_ = billing.CommitRecords(h.ctx, rest[i]) // the wait shows whether it worked
			}
		}()
		h.wantError(h.WaitForWork(h.ctx, h.since, &h.expect, nil), "after 5m2")
	})
}

// Goal: a wait ends long before its settle time once the group has committed a record without its result.
func TestWaitEndsAtACertainFailure(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.expect.Settle = time.Minute
		h.must(h.expect.AddWork(Work{From: "orders", To: "invoices"}))
		h.lagging(0)
		began := time.Now()
		h.wantError(h.WaitForWork(h.ctx, h.since, &h.expect, nil), "waiting cannot help: 1 record of orders without")
		if took := time.Since(began); took > 2*doomTime {
			h.t.Errorf("the wait took %s", took)
		}
		h.input(0, 1)
		h.wantText(h.Check(h.ctx, h.since, &h.expect), "did not wait for the groups")
	})
}

// Goal: the lags that may be harmless do not crowd out a lag that fails the test.
func TestDoubtfulLagsHideNoCertainLag(t *testing.T) {
	var l liveness
	for range examplesMax + 1 {
		l.addStuck(lag{Reading: program.Reading{Fetched: 1}, end: 1}, "", "")
	}
	l.addStuck(lag{end: 1}, "", "")
	if len(l.findings) != examplesMax+1 || l.findings[examplesMax].Severity != reports.Fails {
		t.Errorf("%+v", l.findings)
	}
}

// Goal: a client that fails to fetch the offsets does not make a group look as if it had none.
func TestOffsetsAreFetchedAgain(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		billing, _ := h.lagging(1)
		billing.Close()
		offsets, err := h.fetchOffsets(h.ctx, billing, "billing")
		h.must(err)
		if committed, _ := offsets.Lookup("orders", 0); committed.At != 1 {
			h.t.Errorf("%+v", offsets)
		}
	})
}

// Goal: a group whose last request came just before a mark does not count as active since the mark.
func TestGroupOfAnEarlierTestIsNotAwaited(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		billing, _ := h.lagging(0)
		billing.Close()
		h.advance(time.Second)
		h.since = h.Mark()
		h.since.sequence = h.tracker.Consumers()[0].LastSeen
		h.wantError(h.WaitForWork(h.ctx, h.since, &h.expect, nil), "no client reads a topic")
	})
}

// Goal: a check does not wait for a disconnected consumer that has committed everything.
func TestDisconnectedConsumerWithoutLag(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.input(0, 1)
		cl := h.client("billing", kgo.ConsumeTopics("orders"))
		h.must(kadm.NewClient(cl).CommitAllOffsets(h.ctx, "billing", kadm.OffsetsFromRecords(*h.poll(cl, 1)[0])))
		kill := h.inject("{fault: kill, target: brokers}")
		h.advance(time.Second)
		cl.Close()
		kill.Heal()
		h.must(h.WaitHealthy(h.ctx, time.Minute))
		began := time.Now()
		h.check(reports.Pass, "")
		if took := time.Since(began); took >= reconnectMax {
			h.t.Errorf("the check took %s", took)
		}
	})
}

// Goal: work outside Kafka is hopeless only if records were skipped, and a late result gets its time from the first such look on.
func TestWhenWaitingCannotHelp(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		w := workWait{cluster: h.Cluster, expect: &h.expect}
		for i, look := range []struct {
			skipped int64
			givesUp bool
		}{{0, false}, {0, false}, {1, false}, {1, true}} {
			w.noteDoom(&reports.Program{
				Skipped: &look.skipped, Work: []reports.ProgramWork{{Missing: new(int64(1))}}, Findings: []reports.Finding{{Text: "missing"}},
			})
			if w.givesUp(h.ctx, &stuck.Patience{Settle: time.Minute, Advanced: time.Now()}, 0) != look.givesUp {
				h.t.Fatalf("look %d: %q", i, w.gaveUp)
			}
			h.advance(doomTime)
		}
	})
}

// Goal: input that the leader has and does not expose yet keeps a wait from ending, since no group could show its lag.
func TestInputAboveTheHighWatermark(t *testing.T) {
	withCluster(t, 3, func(h *harness) {
		shop := h.client("shop", kgo.DisableIdempotentWrite(), kgo.RequiredAcks(kgo.LeaderAck()))
		h.input(0, 1)
		h.inject("{fault: link, between: [[broker-1], [broker-2, broker-3]], latency: 400ms}")
		h.must(h.send(shop, 0))
		h.lock()
		defer h.unlock()
		h.inputs[0].to++ // as a new leader sees input that its predecessor has acknowledged
		if got := h.unreadable(); got != "the input in orders/0 is not replicated" {
			h.t.Errorf("got %q", got)
		}
	})
}
