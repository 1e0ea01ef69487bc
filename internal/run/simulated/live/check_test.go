package live

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/reports"
)

// Goal: the loss of the test's input fails, also when later records have taken its offsets, unless loss is allowed.
func TestLostInput(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.input(0, 1)
		h.input(0, 2)
		h.check(reports.Pass, "")
		h.losePower()
		h.input(0, 5)
		h.wantText(h.check(reports.Fail, "lost:3"), "orders/0 offsets 1 to 2")
		h.expect.Expect.AllowLoss = true
		h.finish(reports.Pass, "lost:3")
	})
}

// Goal: the loss of an earlier test's records fails the test during which it happens, and no later one.
func TestLossOfEarlierRecords(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.input(0, 2)
		h.inject("{fault: kill, target: brokers}").Heal() // the records are older than the leader epoch
		h.must(h.WaitHealthy(h.ctx, time.Minute))
		h.since = h.Mark()
		h.check(reports.Pass, "")
		h.input(1, 3)
		h.since = h.Mark()
		h.inject("{fault: disk, lose: true, target: brokers}")
		h.wantText(h.check(reports.Fail, "lost:5"), "from before this test")
		h.since = h.Mark()
		h.check(reports.Pass, "")
	})
}

// Goal: the records of a topic that was deleted and created again are not lost.
func TestDeletedTopicIsNoLoss(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.input(0, 2)
		h.must(h.DeleteTopic(h.ctx, "orders", time.Minute))
		h.must(h.CreateTopic(h.ctx, TopicSettings{Name: "orders", Partitions: 1}, time.Minute))
		h.check(reports.Pass, "")
	})
}

// Goal: both kinds of check read the cluster, and find that a client's acknowledged record is gone.
func TestLostAcknowledgedRecord(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		shop := h.client("shop")
		h.must(h.send(shop, 0))
		h.check(reports.Pass, "")
		h.must(h.send(shop, 0))
		shop.Close()
		h.losePower()
		h.check(reports.Fail, "lost:2")
		h.finish(reports.Fail, "lost:2")
	})
}

// Goal: a record that the leader has acknowledged, and that is still being replicated, is not lost.
func TestCheckWaitsForReplication(t *testing.T) {
	withCluster(t, 3, func(h *harness) {
		shop := h.client("shop", kgo.DisableIdempotentWrite(), kgo.RequiredAcks(kgo.LeaderAck()))
		h.must(h.send(shop, 0))
		h.inject("{fault: link, between: [[broker-1], [broker-2, broker-3]], latency: 400ms}")
		h.must(h.send(shop, 0))
		h.check(reports.Pass, "")
	})
}

// Goal: an interrupted check does not pass, whether the cluster has recovered or not.
func TestInterruptedCheck(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		ctx, cancel := context.WithCancel(h.ctx)
		cancel()
		check := func(reason string) {
			r := h.Check(ctx, h.since, &h.expect)
			if r.Program.Verdict() != reports.Inconclusive {
				h.t.Error(r.Text("the start"))
			}
			h.wantText(r, reason)
		}
		check("the groups could not be checked")
		h.inject("{fault: kill, target: brokers}")
		check("has not recovered")
	})
}

// Goal: a check that lacks some of the clients' frames does not pass.
func TestBrokenCapture(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.capture.close()
		h.must(h.send(h.client("shop"), 0))
		h.check(reports.Inconclusive, "incomplete:1")
		h.must(h.expect.AddWork(Work{From: "orders"}))
		h.wantError(h.WaitForWork(h.ctx, h.since, &h.expect, nil), "could not be kept")
	})
}

// invoice writes the result of each order.
func (h *harness) invoice(cl *kgo.Client, orders ...*kgo.Record) {
	h.t.Helper()
	for _, order := range orders {
		h.must(cl.ProduceSync(h.ctx, &kgo.Record{Topic: "invoices", Value: order.Key}).FirstErr())
	}
}

// Goal: a committed record without its result fails its own test, and not the next test of the same consumer.
func TestWorkWithoutAResult(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.must(h.expect.AddWork(Work{From: "orders", To: "invoices", In: "value"}))
		h.input(0, 3)
		billing := h.consumer("billing")
		orders := h.poll(billing, 3)
		h.invoice(billing, orders[:2]...)
		h.commit(billing, orders...)
		h.wantError(h.WaitForWork(h.ctx, h.since, &h.expect, nil), "1 record of orders without a result, and 2 with one")
		h.check(reports.Fail, "committed_not_processed:1")

		h.since = h.Mark()
		h.input(0, 2)
		orders = h.poll(billing, 2)
		h.invoice(billing, orders...)
		h.commit(billing, orders...)
		if r := h.check(reports.Pass, ""); r.Program.Fetched != 2 || *r.Program.Work[0].Done != 2 {
			h.t.Error(r.Text("the mark"))
		}
	})
}

// Goal: a consumer whose declared work is done need not commit.
func TestWorkOutsideKafka(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.must(h.expect.AddWork(Work{From: "orders", ExactlyOnce: true}))
		h.input(1, 2)
		for _, r := range h.poll(h.consumer("billing"), 2) {
			h.Processed(r.Topic, r.Partition, r.Offset)
		}
		h.must(h.WaitForWork(h.ctx, h.since, &h.expect, nil))
		h.check(reports.Pass, "")
		h.Processed("orders", 1, 0)
		h.check(reports.Fail, "repeated:1")
	})
}

// Goal: work that no check could match is refused.
func TestInvalidWork(t *testing.T) {
	for _, w := range []Work{
		{To: "b"}, {From: "a", To: "a"}, {From: "a", Match: "key"},
		{From: "a", To: "b", Match: "kye", In: "key"}, {From: "a", To: "b", In: "kye"},
	} {
		var x Expectations
		if err := x.AddWork(w); err == nil || len(x.Work) > 0 {
			t.Errorf("%+v was accepted", w)
		}
	}
}

// Goal: records are lost if an unclean election replaces them with those of another replica, however old those are.
func TestLossToADivergentReplica(t *testing.T) {
	withCluster(t, 2, func(h *harness) {
		unclean := TopicSettings{Name: "orders", Partitions: 2, Config: []string{"unclean.leader.election.enable=true"}}
		h.must(h.DeleteTopic(h.ctx, "invoices", time.Minute))
		h.must(h.DeleteTopic(h.ctx, "orders", time.Minute))
		h.must(h.CreateTopic(h.ctx, unclean, time.Minute))
		var down *Event
		runWithout := func(node string) {
			next := h.inject("{fault: kill, target: {node: " + node + "}}")
			if down != nil {
				down.Heal()
			}
			down = next
			h.must(h.WaitHealthy(h.ctx, time.Minute))
		}
		for _, node := range []string{"broker-2", "broker-1"} {
			runWithout(node)
			h.input(0, 1)
			h.input(1, 1)
		}
		runWithout("broker-2")
		h.since = h.Mark()
		runWithout("broker-1")
		h.check(reports.Fail, "lost:2")
	})
}

// Goal: a record with acks=0 that has not reached its broker yet is not lost.
func TestCheckWaitsForRequestsInFlight(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		shop := h.client("shop", kgo.DisableIdempotentWrite(), kgo.RequiredAcks(kgo.NoAck()))
		h.must(h.send(shop, 0))
		h.inject("{fault: link, between: [[clients], [broker-1]], latency: 40ms}")
		h.must(h.send(shop, 0))
		synctest.Wait()
		h.check(reports.Pass, "")
	})
}

// Goal: the clients' writes wait while a check reads, so that the check sees one state of the cluster.
func TestWritesWaitForACheck(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		shop := h.client("shop", kgo.ProducerLinger(0))
		h.must(h.send(shop, 0))
		h.must(h.WaitHealthy(h.ctx, time.Minute)) // so that the check begins to read at once
		sent := make(chan error, 1)
		time.AfterFunc(time.Millisecond, func() { sent <- h.send(shop, 0) })
		if r := h.check(reports.Pass, ""); r.Program.Acked != 1 {
			h.t.Error(r.Text("the start"))
		}
		h.must(<-sent)
	})
}

// Goal: a check waits for the declared work of a client that a fault has just disconnected.
func TestWorkOfADisconnectedClient(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.must(h.expect.AddWork(Work{From: "orders"}))
		h.input(0, 1)
		cl := h.client("billing", kgo.ConsumeTopics("orders"))
		h.poll(cl, 1)
		h.inject("{fault: reset_connections, target: {zone: clients}}")
		h.advance(10 * time.Millisecond)
		cl.Close()
		time.AfterFunc(settleTime/2, func() { h.Processed("orders", 0, 0) })
		h.check(reports.Pass, "")
	})
}

// Goal: input whose leader dies as it acknowledges keeps its leader epoch, by which a check tells it from later records.
func TestEpochOfInputWithoutALeader(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.input(0, 1)
		h.inject("{fault: kill, target: brokers}")
		h.lock()
		defer h.unlock()
		if got, want := h.storedEnd(h.inputs[0].partitionID, 0, 1), h.inputs[0]; got != want {
			h.t.Errorf("got %+v, want %+v", got, want)
		}
	})
}
