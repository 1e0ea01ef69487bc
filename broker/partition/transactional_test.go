package partition

import (
	"fmt"
	"strings"
	"time"

	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
)

// transactional is a producer with its coordinator. A record is sent again until it is
// acknowledged; a commit waits for that, an abort does not and takes a new epoch, so that
// the record may come late. The marker is sent again until it is in the log.
type transactional struct {
	epoch    int16
	sequence int32 // of the next record
	value    string
	request  conn.RequestID // for it; 0: none is in flight
	requests int
	open     []string // records of the transaction that goes on, sent or acknowledged
	ending   ending
	late     []lateRecord      // of aborted transactions, still somewhere in the network
	fate     map[string]ending // of all records of transactions whose end was decided
	marker   uint64            // the last one that was sent
}

type lateRecord struct {
	epoch    int16
	sequence int32
	value    string
}

// ending is what the coordinator has decided about a transaction.
type ending uint8

const (
	undecided ending = iota
	committing
	aborting
)

const (
	transactionalID       = 9
	transactionalRequests = 1 << 30 // the ids above are of its requests
)

// transact takes the producer one step further: a record, the same one again, or the marker.
func (j *judge) transact(n *node) {
	x := &j.transactional
	switch {
	case x.ending != undecided:
		j.writeMarker()
		return
	case n.down:
		return
	case x.request == 0:
		x.value = fmt.Sprintf("t%d.%d", x.epoch, x.sequence)
		x.open = append(x.open, x.value)
	}
	x.requests++
	x.request = conn.RequestID(transactionalRequests + x.requests)
	j.produceIn(n, x.request, lateRecord{x.epoch, x.sequence, x.value})
}

func (j *judge) produceIn(n *node, request conn.RequestID, r lateRecord) {
	o := record.NoProducer(record.None)
	o.ProducerID, o.ProducerEpoch, o.BaseSequence, o.Transactional = transactionalID, r.epoch, r.sequence, true
	j.w.transactionalID = "t"
	n.produce(request, -1, time.Minute, o, r.value)
	j.w.transactionalID = ""
}

// arriveLate delivers a record whose producer has given it up.
func (j *judge) arriveLate(n *node) {
	x := &j.transactional
	if k := len(x.late) - 1; k >= 0 && !n.down {
		r := x.late[k]
		x.late = x.late[:k]
		j.produceIn(n, transactionalRequests, r)
	}
}

func (x *transactional) answered(p *Produce) {
	if code := p.Parts[0].ErrorCode; p.Request == x.request && (code == errcode.None || code == errcode.DuplicateSequenceNumber) {
		x.request = 0
		x.sequence++
	}
}

// end has the coordinator decide about the open transaction.
func (j *judge) end(e ending) {
	x := &j.transactional
	if x.ending != undecided || len(x.open) == 0 || e == committing && x.request != 0 {
		return
	}
	x.ending = e
	if x.request != 0 {
		x.late = append(x.late, lateRecord{x.epoch, x.sequence, x.value})
	}
	for _, value := range x.open {
		x.fate[value] = e
	}
	j.writeMarker()
}

// writeMarker asks the leader to end the transaction, if nobody has been asked in vain.
func (j *judge) writeMarker() {
	leader := j.w.registration().Leader
	if leader < 0 || j.w.node(leader).down {
		return
	}
	x := &j.transactional
	n := j.w.node(leader)
	m := record.Marker{ProducerID: transactionalID, ProducerEpoch: x.epoch, Type: record.ControlAbort, TimestampMs: int64(n.context().Wall)}
	if x.ending == committing {
		m.Type = record.ControlCommit
	}
	x.marker++
	b := edge.NewBuffer(new(record.Builder).AppendMarker(nil, m))
	n.parts.AppendInternal(n.context(), log.Partition{Topic: worldTopic}, b, edge.Token{Owner: step.OwnerMarkers, B: x.marker})
	n.flow()
}

// markersWritten takes the leaders' answers.
func (j *judge) markersWritten() {
	x := &j.transactional
	for _, n := range j.w.nodes {
		if n.down {
			continue
		}
		for _, r := range n.parts.TakeInternal(step.OwnerMarkers, nil) {
			if r.Error != errcode.None || r.Token.B != x.marker || x.ending == undecided {
				continue
			}
			if x.request != 0 { // its batch may still come
				x.epoch, x.sequence, x.request = x.epoch+1, 0, 0
			}
			x.ending, x.open = undecided, x.open[:0]
		}
	}
}

// belongs is the coordinator's answer to a verification.
func (x *transactional) belongs(epoch int16) int16 {
	if epoch != x.epoch || x.ending != undecided || len(x.open) == 0 {
		return errcode.InvalidTxnState
	}
	return errcode.None
}

// checkCommitted demands that readers of committed records see none of a transaction that
// was aborted or is open, each once; in the end all that were committed.
func (j *judge) checkCommitted(t *rapid.T, n *node, records map[int64]string, final bool) {
	l, x := n.partition().Log(), &j.transactional
	aborted := l.Aborted(nil, l.StartOffset(), l.LastStableOffset())
	seen := map[string]int64{}
	for at := l.StartOffset(); at < l.LastStableOffset(); at++ {
		value := records[at]
		if !strings.HasPrefix(value, "t") || isAborted(aborted, at) {
			continue
		}
		if before, again := seen[value]; again || x.fate[value] != committing {
			t.Fatalf("%s: %s at offset %d can be read (fate %d, also at %d: %v)", n.state(), value, at, x.fate[value], before, again)
		}
		seen[value] = at
	}
	//lint:maporder whatever is missing is an error
	for value, fate := range x.fate {
		if _, ok := seen[value]; final && fate == committing && !ok && j.deleted == 0 {
			t.Fatalf("%s: %s was committed and cannot be read", n.state(), value)
		}
	}
}

func isAborted(list []log.AbortedTxn, at int64) bool {
	for _, a := range list {
		if a.ProducerID == transactionalID && a.FirstOffset <= at && at <= a.LastOffset {
			return true
		}
	}
	return false
}
