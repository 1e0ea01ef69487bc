package client

import (
	"cmp"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

// Call is a blocking method of a Java client that can throw.
type Call uint8

// The calls that are reported when they throw.
const (
	noCall Call = iota
	CallCommitSync
	CallInitTransactions
	CallSendOffsets
	CallCommitTransaction
	CallAbortTransaction
)

// String is the name of the Java method.
func (c Call) String() string {
	return [...]string{"", "commitSync", "initTransactions", "sendOffsetsToTransaction", "commitTransaction", "abortTransaction"}[c]
}

// OfProducer reports whether the call is a method of KafkaProducer.
func (c Call) OfProducer() bool { return c > CallCommitSync }

// CallFailure is one exception that an application catches.
type CallFailure struct {
	Client int32 // the producer's index if Call.OfProducer, else the reader's number
	Call   Call
	// Reason is the property whose time ran out, or Kafka's name of the error.
	Reason string
	Now    clock.Instant
}

// FailureObserver can be implemented by a ProducerObserver or a ConsumerObserver to receive the calls that throw.
// A failed automatic commit is not among them: Java only logs it.
type FailureObserver interface {
	CallFailed(f *CallFailure)
}

// The properties whose time can run out.
const (
	maxBlock          = "max.block.ms"
	defaultAPITimeout = "default.api.timeout.ms"
	deliveryTimeout   = "delivery.timeout.ms"
)

// beginCommitCall is the application's call of commitSync after a poll.
func (c *Consumer) beginCommitCall() {
	c.app = appCommitting
	c.commit.throwsAt = c.net.now.Add(millis(c.settings.DefaultAPITimeoutMillis))
	c.commitSync()
}

// commitCallReturned reports whether the application's commitSync has returned or thrown. It throws at its deadline
// even while a request is in flight. That request can still succeed.
func (c *Consumer) commitCallReturned() bool {
	s := &c.commit
	if c.committing() {
		return true
	}
	if c.net.now < s.throwsAt {
		if !c.waits(timerCommitCall) { // an earlier call's timer brings us here again, which saves one for each commit
			c.set(timerCommitCall, s.throwsAt)
		}
		return false
	}
	c.abandonCommit()
	c.commitThrows(defaultAPITimeout)
	return true
}

// abandonCommit ends the retries of a commitSync.
func (c *Consumer) abandonCommit() {
	s := &c.commit
	s.after, s.sync = false, false
	if s.pending && !s.inFlight {
		c.commitOutcome(false, codeRequestTimedOut)
	}
	s.pending = false
}

// commitFailed takes the error that ends a commit, and throws if the application is waiting for that commit.
func (c *Consumer) commitFailed(code int16) {
	switch {
	case c.app != appCommitting || !c.commit.sync:
	case retriable(code): // it was retried until the deadline
		c.commitThrows(defaultAPITimeout)
	default:
		c.commitThrows(ErrorName(code))
	}
}

func (c *Consumer) commitThrows(reason string) {
	c.net.throw(CallCommitSync.String(), reason)
	c.crash = cmp.Or(c.crash, c.net.exit)
	if o, ok := c.observer.(FailureObserver); ok {
		o.CallFailed(&CallFailure{Client: c.cfg.Index, Call: CallCommitSync, Reason: reason, Now: c.net.now})
	}
}

// blockingCall is the transactional call in which the application waits.
type blockingCall struct {
	call     Call
	throwsAt clock.Instant
}

// transactionCall returns the call that the state of the transaction stands for.
func (p *Producer) transactionCall() Call {
	switch t := &p.txn; {
	case t.state == transactionStarting && p.identity.id != record.EmptyProducerID:
		return t.blocked.call // the call that ended the last transaction also waits for the new epoch
	case t.state == transactionStarting && p.net.now >= t.plan.Start:
		return CallInitTransactions
	case t.state != transactionEnding:
		return noCall
	case t.abort:
		return CallAbortTransaction
	case t.offsets != nil && !t.offsets.done:
		return CallSendOffsets
	}
	return CallCommitTransaction
}

// watchTransactionCall throws a TimeoutException each time a call has blocked for max.block.ms. The operation goes on
// in the background and the application calls the same method again, which is all that Java allows but close().
func (p *Producer) watchTransactionCall() {
	b, call := &p.txn.blocked, p.transactionCall()
	if call == b.call {
		if call == noCall || p.net.now < b.throwsAt {
			return
		}
		p.throw(call, p.reasons.callTimeout)
	}
	id := timer.ID{Owner: ownerClient, Kind: timerTransactionCall}
	if b.call = call; call == noCall {
		p.net.timers.Cancel(id)
		return
	}
	b.throwsAt = p.net.now.Add(p.callTimeout())
	p.net.timers.Set(id, b.throwsAt)
}

// transactionThrows reports an error that fails the transaction or the producer. The application gets it from the
// call that it is in, or else when it tries to commit.
func (p *Producer) transactionThrows(reason string) {
	call := p.transactionCall()
	if call == noCall {
		call = CallCommitTransaction
	}
	p.throw(call, reason)
}

func (p *Producer) throw(call Call, reason string) {
	p.net.throw(call.String(), reason)
	if o, ok := p.observer.(FailureObserver); ok {
		o.CallFailed(&CallFailure{Client: p.cfg.Index, Call: call, Reason: reason, Now: p.net.now})
	}
}

// throw notes the first error of an application that exits on errors.
func (n *network) throw(method, reason string) {
	if n.exits && n.exit == "" {
		n.exit = method + " failed (" + reason + ")"
	}
}
