package live

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/reports"
)

// transactional returns a producer with one record in an open transaction.
func (h *harness) transactional(timeout time.Duration) *kgo.Client {
	shop := h.client("shop", kgo.TransactionalID("shop"), kgo.TransactionTimeout(timeout))
	kadm.NewClient(shop).FindTxnCoordinators(h.ctx, "shop") // the request for a producer id must not wait for a retry; see mutex.go
	h.advance(time.Second)
	h.must(shop.BeginTransaction())
	h.must(h.send(shop, 0))
	return shop
}

// Goal: a transaction that stays open fails the test that began it, and no later test.
func TestOpenTransaction(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.input(0, 1)
		h.input(1, 5)
		h.since = h.Mark()
		h.transactional(time.Minute)
		h.check(reports.Fail, "open_transaction:1")
		h.since = h.Mark()
		h.check(reports.Pass, "")
	})
}

// Goal: a transaction that only its timeout ends fails the test that began it, and no later test.
func TestTimedOutTransaction(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.transactional(settleTime / 2)
		h.wantText(h.check(reports.Fail, "open_transaction:1"), "transaction.timeout.ms aborted it")
		h.since = h.Mark()
		h.check(reports.Pass, "")
	})
}

// Goal: a producer may abort its transaction while the check waits.
func TestTransactionThatEndsDuringTheCheck(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		shop := h.transactional(time.Minute)
		ended := make(chan error, 1)
		time.AfterFunc(settleTime/2, func() { ended <- shop.EndTransaction(h.ctx, kgo.TryAbort) })
		h.check(reports.Pass, "")
		h.must(<-ended)
	})
}

// Goal: markers and aborted records are no lag, and are not read back. They hide no lag of another partition.
func TestAbortedRecordsAreNoLag(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.input(0, 1)
		h.must(h.transactional(time.Minute).EndTransaction(h.ctx, kgo.TryAbort))
		billing := h.consumer("billing", kgo.FetchIsolationLevel(kgo.ReadCommitted()))
		h.commit(billing, h.poll(billing, 1)...)
		h.check(reports.Pass, "")
		if got := h.stored(); len(got) != 1 {
			h.t.Errorf("%+v", got)
		}
		h.input(1, 1)
		h.check(reports.Fail, "stuck:1")
	})
}

// Goal: with three brokers, the transaction log needs two replicas in sync, as it does by default in Kafka.
func TestThreeBrokersKeepKafkasDefaults(t *testing.T) {
	s, err := (&Settings{Brokers: 3}).Scenario()
	if err != nil {
		t.Fatal(err)
	}
	if got := s.Cluster.Brokers.Settings.TransactionStateMinISR; got != 2 {
		t.Errorf("transaction.state.log.min.isr is %d", got)
	}
}

// Goal: a transaction whose only write was refused blocks no consumer, and is not reported as timed out.
func TestTransactionWithoutRecords(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		shop := h.transactional(time.Minute)
		h.must(shop.EndTransaction(h.ctx, kgo.TryCommit))
		h.fail(Failure{API: "Produce", Error: "INVALID_RECORD"})
		h.must(shop.BeginTransaction())
		h.wantError(h.send(shop, 0), "INVALID_RECORD")
		h.check(reports.Pass, "")
	})
}

// Goal: a group owes nothing behind the open transaction of an earlier test.
func TestRecordsBehindAnOpenTransactionAreNoLag(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.lagging(0)
		h.transactional(10 * time.Minute)
		h.input(0, 1)
		h.since = h.Mark()
		h.check(reports.Pass, "")
	})
}

// Goal: a record that was stored after a wait took the partitions' ends is no lag, also if only aborted records precede it.
func TestLaterRecordIsNoLag(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		billing, _ := h.lagging(0)
		h.must(h.transactional(time.Minute).EndTransaction(h.ctx, kgo.TryAbort))
		h.advance(time.Second)
		h.lock()
		ends := h.ends()
		h.unlock()
		h.input(0, 1)
		if lags, err := h.lags(h.ctx, billing, h.runningMembers(), ends); err != nil || len(lags) > 0 {
			h.t.Error(lags, err)
		}
	})
}
