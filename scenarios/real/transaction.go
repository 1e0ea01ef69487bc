package real

import (
	"context"
	"errors"
	"maps"
	"sync/atomic"
	"time"

	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// transaction is one of a producer, while it is open; see scenarios.Transaction.
type transaction struct {
	first  lin.BatchID
	due    time.Duration // when the application ends it
	failed atomic.Bool   // one of its records was not acknowledged
}

// beginPause is how long an application waits before it tries again to have a producer.
const beginPause = time.Second

// over comes when it is to be ended; never if there is none.
func (t *transaction) over(now time.Duration) <-chan time.Time {
	if t == nil {
		return nil
	}
	return time.After(t.due - now)
}

// idle passes the time until the next record is due, and ends the transaction when its
// own has come.
func (p *producer) idle(ctx context.Context, until time.Duration) bool {
	if p.txn != nil && p.txn.due <= max(until, p.recorder.now()) {
		if !sleep(ctx, p.txn.due-p.recorder.now()) {
			return false
		}
		p.end()
	}
	return sleep(ctx, until-p.recorder.now())
}

// transact sees to it that the next record is part of a transaction, if the producer has
// any: it ends the one whose time is over, and begins another.
func (p *producer) transact(ctx context.Context) {
	if p.group.Transaction.Every == 0 {
		return
	}
	if p.txn != nil && p.txn.due <= p.recorder.now() {
		p.end()
	}
	if p.txn != nil {
		return
	}
	for err := p.client.BeginTransaction(); err != nil && sleep(ctx, beginPause); err = p.client.BeginTransaction() {
		p.recorder.callFailed("begin", err)
		p.anew()
	}
	p.txn = &transaction{first: p.nextID(), due: p.recorder.now() + p.group.Transaction.Every}
	p.recorder.begun(p.txn.first)
}

// end ends the open transaction once the fate of its records is known: with a commit, unless
// one has failed or the application wants none of it. Where the answer is lost it does not
// know the outcome, and goes on with another producer of the same name, as it has to when
// it was fenced.
func (p *producer) end() {
	t := p.txn
	if t == nil {
		return
	}
	p.txn = nil
	ctx := context.Background() // the end of the load is no reason to leave it open
	err := p.client.Flush(ctx)
	p.pending.Wait()
	commit := p.random.Int64N(1_000_000) >= int64(p.group.Transaction.Abort) && !t.failed.Load()
	if commit {
		p.recorder.commitAsked(t.first)
	}
	if err == nil {
		err = p.client.EndTransaction(ctx, kgo.TransactionEndTry(commit))
	}
	if commit && (errors.Is(err, kerr.OperationNotAttempted) || errors.Is(err, kerr.TransactionAbortable)) {
		commit, err = false, p.client.EndTransaction(ctx, kgo.TryAbort)
	}
	if p.life.Err() != nil {
		return // killed: the next process knows nothing of it
	}
	if err != nil {
		p.recorder.callFailed("end", err)
		p.anew()
		return
	}
	p.recorder.ended(t.first, commit)
}

// anew replaces the producer.
func (p *producer) anew() {
	p.client.Close()
	cl, err := p.newClient()
	if err != nil {
		p.recorder.callFailed("produce", err) // it stays closed, and every record fails
		return
	}
	p.client = cl
}

// Isolation levels on the wire.
const (
	uncommitted int8 = iota
	committed
)

// transactionTimeout is how long one may stay open that a producer has left behind.
func (w *workload) transactionTimeout() time.Duration {
	longest := int64(0)
	for i := range w.scenario.Workload.Producers {
		if p := &w.scenario.Workload.Producers[i]; p.Transaction.Every > 0 {
			longest = max(longest, p.Settings.TransactionTimeoutMillis+w.scenario.Cluster.Brokers.Settings.TransactionAbortTimedOutIntervalMillis)
		}
	}
	for i := range w.scenario.Workload.Consumers {
		if c := &w.scenario.Workload.Consumers[i]; c.CopyTo != "" {
			longest = max(longest, c.CopyProducer().TransactionTimeoutMillis+w.scenario.Cluster.Brokers.Settings.TransactionAbortTimedOutIntervalMillis)
		}
	}
	return time.Duration(longest) * time.Millisecond
}

// stable tells whether no transaction is open any more.
func (w *workload) stable(ctx context.Context, cl *kgo.Client) error {
	if w.transactionTimeout() == 0 {
		return nil
	}
	ends, err := w.list(ctx, cl, -1, uncommitted)
	if err != nil {
		return err
	}
	stable, err := w.list(ctx, cl, -1, committed)
	if err == nil && !maps.Equal(ends, stable) {
		err = errors.New("not every transaction has ended")
	}
	return err
}
