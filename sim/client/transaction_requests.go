package client

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// addRetryWait is how long a producer waits when the transaction before is still being
// completed (Java's ADD_PARTITIONS_RETRY_BACKOFF_MS).
const addRetryWait = 20 * time.Millisecond

// The versions with which partitions join a transaction, and it has its own epoch.
const (
	produceJoiningVersion = 12
	commitJoiningVersion  = 5
	endJoiningVersion     = 5
)

// version returns what to speak with a peer: joining and later versions belong to
// transaction.version 2.
func (t *transactions) version(to *peer, key kmsg.Key, joining int16) int16 {
	v := max(to.version(key), 0)
	if t.on && !t.joins {
		v = min(v, joining-1)
	}
	return v
}

// askCoordinator sends the next request about the transaction, by Java's priorities; it
// returns false if there is none. While one waits for its broker, Java's sender does too.
func (p *Producer) askCoordinator() (busy bool) {
	t := &p.txn
	var req func(to *peer) kmsg.Request
	var kind uint8
	at, coordinates, key := &t.coordinator, coordinatesTransaction, p.settings.TransactionalID
	switch offsets := t.offsets; {
	case t.state == transactionStarting:
		kind, req = callInitProducerID, p.initTransactions
	case !t.fresh.empty():
		kind, req = callAddPartitions, p.addPartitions
	case t.state == transactionEnding && !t.abort && offsets != nil && !offsets.added && !t.joins:
		kind, req = callAddOffsets, p.addOffsets
	case t.state == transactionEnding && !t.abort && offsets != nil && !offsets.done:
		kind, req = callCommitOffsets, p.commitOffsets
		at, coordinates, key = &t.ofGroup, coordinatesGroup, offsets.group
	case t.state != transactionEnding || p.outstanding > 0:
		return false
	case t.added.empty() && (offsets == nil || !offsets.added):
		p.ended() // nothing to end; the coordinator knows of none
		return p.askCoordinator()
	default:
		kind, req = callEndTransaction, p.endTransaction
	}
	to := p.net.find(*at)
	if *at == noBroker {
		kind, req = callFindCoordinator, func(to *peer) kmsg.Request { return coordinatorRequest(to, coordinates, key) }
		to, _ = p.net.leastLoaded(p.meta.brokers)
		t.looksFor = at
	}
	if to == nil || !p.net.ready(to) {
		return true
	}
	t.asking = true
	p.net.send(to, req(to), kind, 0)
	return true
}

func (p *Producer) initTransactions(to *peer) kmsg.Request {
	if p.identity.id == record.EmptyProducerID {
		p.txn.joins = p.net.transactionVersion >= 2
	}
	req := kmsg.NewPtrInitProducerIDRequest()
	req.SetVersion(max(to.version(kmsg.InitProducerID), 0))
	req.TransactionalID = &p.settings.TransactionalID
	req.TransactionTimeoutMillis = int32(p.settings.TransactionTimeoutMillis)
	req.ProducerID, req.ProducerEpoch = p.identity.id, p.identity.epoch
	return req
}

func (p *Producer) addPartitions(to *peer) kmsg.Request {
	t := &p.txn
	req := kmsg.NewPtrAddPartitionsToTxnRequest()
	req.SetVersion(max(to.version(kmsg.AddPartitionsToTxn), 0))
	req.TransactionalID, req.ProducerID, req.ProducerEpoch = p.settings.TransactionalID, p.identity.id, p.identity.epoch
	t.adding = t.adding[:0]
	for partition := range t.fresh.all {
		t.adding = append(t.adding, partition)
	}
	topic := kmsg.NewAddPartitionsToTxnRequestTopic()
	topic.Topic, topic.Partitions = p.cfg.Topic.Name, t.adding
	req.Topics = append(req.Topics, topic)
	return req
}

func (p *Producer) endTransaction(to *peer) kmsg.Request {
	t := &p.txn
	if t.view.Stage != TransactionEnding || t.view.Commit == t.abort {
		p.tell(TransactionEnding)
	}
	req := kmsg.NewPtrEndTxnRequest()
	req.SetVersion(t.version(to, kmsg.EndTxn, endJoiningVersion))
	req.TransactionalID, req.ProducerID, req.ProducerEpoch = p.settings.TransactionalID, p.identity.id, p.identity.epoch
	req.Commit = !t.abort
	t.endAbandoned, t.endPending = t.endAbandoned || t.endPending, req.Version < endJoiningVersion
	return req
}

// coordinated takes the answer to a request about transactions; it returns false if the
// answer cannot be read.
func (p *Producer) coordinated(c *call, body []byte) bool {
	t := &p.txn
	t.asking, t.endPending = false, t.endPending && c.kind != callEndTransaction
	code, err := p.readCoordinated(c, body)
	if err != nil {
		p.askAgain(c.kind)
		return false
	}
	switch {
	case code == codeNone:
		p.accepted(c.kind)
	case code == codeNotCoordinator || code == codeCoordinatorNotAvail:
		p.askAgain(c.kind)
	case code == codeConcurrentTransactions && c.kind == callAddPartitions && t.added.empty():
		p.pause(addRetryWait)
	case retriable(code):
		p.pause(millis(p.settings.RetryBackoffMillis))
	case c.kind != callInitProducerID && abortable(code) && !(c.kind == callEndTransaction && t.abort):
		p.failTransaction(ErrorName(code))
	default:
		t.fencing = code
		p.pause(millis(p.settings.RetryBackoffMillis))
	}
	return true
}

// abortable tells the errors of a coordinator after which a producer may go on once it has
// aborted its transaction. INVALID_PRODUCER_ID_MAPPING is none: the coordinator has forgotten
// the transactional.id, and would refuse the abort as well (KIP-1050).
func abortable(code int16) bool {
	switch code {
	case codeUnknownProducerID, codeTransactionAbortable, codeOperationNotAttempted,
		codeIllegalGeneration, codeUnknownMember, codeFencedInstanceID:
		return true
	}
	return false
}

// readCoordinated returns an answer's error, and notes what else it says.
func (p *Producer) readCoordinated(c *call, body []byte) (code int16, err error) {
	t := &p.txn
	switch c.kind {
	case callFindCoordinator:
		found, err := readCoordinator(c, body)
		if err == nil && found.code == codeNone {
			*t.looksFor = found.node
			p.net.address(found.node, found.host, found.port)
		}
		return found.code, err
	case callInitProducerID:
		resp := kmsg.NewPtrInitProducerIDResponse()
		if err = c.read(resp, body); err == nil && resp.ErrorCode == codeNone {
			p.takeIdentity(resp.ProducerID, resp.ProducerEpoch)
		}
		return resp.ErrorCode, err
	case callAddPartitions:
		resp := kmsg.NewPtrAddPartitionsToTxnResponse()
		err = c.read(resp, body)
		for i := range resp.Topics {
			for k := range resp.Topics[i].Partitions {
				// Those with nothing wrong say that they were not attempted.
				if x := resp.Topics[i].Partitions[k].ErrorCode; code == codeNone || code == codeOperationNotAttempted {
					code = x
				}
			}
		}
		return code, err
	case callCommitOffsets:
		resp := kmsg.NewPtrTxnOffsetCommitResponse()
		err = c.read(resp, body)
		for i := range resp.Topics {
			for k := range resp.Topics[i].Partitions {
				if code == codeNone {
					code = resp.Topics[i].Partitions[k].ErrorCode
				}
			}
		}
		return code, err
	}
	if c.kind == callAddOffsets {
		resp := kmsg.NewPtrAddOffsetsToTxnResponse()
		err = c.read(resp, body)
		return resp.ErrorCode, err
	}
	resp := kmsg.NewPtrEndTxnResponse()
	err = c.read(resp, body)
	if err == nil && resp.ErrorCode == codeNone && c.version >= endJoiningVersion {
		p.takeIdentity(resp.ProducerID, resp.ProducerEpoch)
	}
	return resp.ErrorCode, err
}

// takeIdentity begins an epoch, without sequences that are missing in the one before.
func (p *Producer) takeIdentity(id int64, epoch int16) {
	p.identity = producerIdentity{id: id, epoch: epoch, granted: true}
	for i := range p.partitions {
		p.partitions[i].unresolved = noSequence
	}
}

// accepted goes on after a request that has succeeded.
func (p *Producer) accepted(kind uint8) {
	t := &p.txn
	switch kind {
	case callInitProducerID:
		t.state = transactionReady
	case callAddPartitions:
		for _, partition := range t.adding {
			t.added.add(partition)
			t.fresh.remove(partition)
		}
	case callAddOffsets:
		t.offsets.added = true
	case callCommitOffsets:
		t.offsets.done = true
	case callEndTransaction:
		p.ended()
	}
}

// askAgain repeats a request after retry.backoff.ms, and looks for the coordinator before.
func (p *Producer) askAgain(kind uint8) {
	if kind == callCommitOffsets {
		p.txn.ofGroup = noBroker
	} else {
		p.txn.coordinator = noBroker
	}
	p.pause(millis(p.settings.RetryBackoffMillis))
}

func (p *Producer) pause(wait time.Duration) {
	p.txn.retryAt = p.net.now.Add(wait)
	p.net.timers.Set(timer.ID{Owner: ownerClient, Kind: timerTransactionRetry}, p.txn.retryAt)
}
