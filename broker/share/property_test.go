package share

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/share/inflight"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// judge sees what members ask and are told, and nothing else.
type judge struct {
	*world
	t       *testing.T
	r       *rand.Rand
	story   []string
	members []*member
	asked   map[conn.RequestID]question
	records []judged
	epoch   int32 // of the leader
	failed  bool
}

type member struct {
	name  string
	epoch int32
	conn  edge.ConnID
	busy  conn.RequestID // it waits for this answer
	has   []int64
}

// question is a request with its acknowledgements.
type question struct {
	m    *member
	at   clock.Instant
	acks map[int64]int8
}

// judged is what must be true of a record.
type judged struct {
	holder    *member
	until     clock.Instant
	given     int
	over      bool // accepted or rejected
	uncertain bool // it may be: its leader has gone meanwhile, or the member
}

const (
	lockTime       = 30 * time.Second
	deliveriesMost = 10
)

func (j *judge) note(format string, args ...any) {
	j.story = append(j.story, fmt.Sprintf("%v ", j.now)+fmt.Sprintf(format, args...))
}

func (j *judge) fail(format string, args ...any) {
	j.note("WRONG: "+format, args...)
	j.failed = true
}

// ask sends a request of a member, with something to say of a part of what it has.
func (j *judge) ask(m *member, fetches bool, kind func() int8) {
	if m.busy != 0 {
		return
	}
	q := question{m: m, at: j.now, acks: make(map[int64]int8)}
	var list []kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch
	if m.epoch > 0 {
		for n := j.r.IntN(len(m.has) + 1); n > 0; n-- {
			at := m.has[0]
			m.has, q.acks[at] = m.has[1:], kind()
			if q.acks[at] == inflight.Release {
				j.records[at].holder = nil // others may have it before the answer is there
			}
			list = append(list, kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch{FirstOffset: at, LastOffset: at, AcknowledgeTypes: []int8{q.acks[at]}})
		}
	}
	m.busy = j.last + 1
	j.asked[m.busy] = q
	epoch := m.epoch
	m.epoch++
	j.note("%d: %s asks at epoch %d, fetches %v, says %v", m.busy, m.name, epoch, fetches, q.acks)
	id := meta.TopicID{7}
	if fetches || epoch == 0 {
		req := kmsg.NewPtrShareFetchRequest()
		req.SetVersion(2)
		req.GroupID, req.MemberID, req.ShareSessionEpoch = kmsg.StringPtr("g"), &m.name, epoch
		req.MaxWaitMillis, req.MinBytes, req.MaxBytes, req.MaxRecords, req.BatchSize = j.r.Int32N(2000), 1, 1<<20, 1+j.r.Int32N(20), 1+j.r.Int32N(20)
		req.ShareAcquireMode = int8(j.r.IntN(2))
		req.Topics = []kmsg.ShareFetchRequestTopic{{TopicID: id, Partitions: []kmsg.ShareFetchRequestTopicPartition{{AcknowledgementBatches: list}}}}
		j.send(req, m.conn, "alice")
		return
	}
	req := kmsg.NewPtrShareAcknowledgeRequest()
	req.SetVersion(2)
	req.GroupID, req.MemberID, req.ShareSessionEpoch = kmsg.StringPtr("g"), &m.name, epoch
	p := kmsg.ShareAcknowledgeRequestTopicPartition{}
	for _, b := range list {
		p.AcknowledgementBatches = append(p.AcknowledgementBatches, kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch(b))
	}
	req.Topics = []kmsg.ShareAcknowledgeRequestTopic{{TopicID: id, Partitions: []kmsg.ShareAcknowledgeRequestTopicPartition{p}}}
	j.send(req, m.conn, "alice")
}

// hear takes an answer.
func (j *judge) hear(id conn.RequestID, resp kmsg.Response) {
	q := j.asked[id]
	delete(j.asked, id)
	if q.m.busy != id {
		return // of a connection that is gone
	}
	q.m.busy = 0
	code, kept := int16(0), int16(0)
	switch resp := resp.(type) {
	case *kmsg.ShareAcknowledgeResponse:
		if code = resp.ErrorCode; code == 0 {
			kept = resp.Topics[0].Partitions[0].ErrorCode
		}
	case *kmsg.ShareFetchResponse:
		code = resp.ErrorCode
		if len(resp.Topics) > 0 {
			p := &resp.Topics[0].Partitions[0]
			j.said(q, p.AcknowledgeErrorCode)
			for _, a := range p.AcquiredRecords {
				j.given(q.m, a)
			}
			return
		}
	}
	j.note("%d: answered %d, %d", id, code, kept)
	if code != 0 {
		q.m.epoch, kept = 0, code
	}
	j.said(q, kept)
}

// said is how acknowledgements have ended.
func (j *judge) said(q question, code int16) {
	for at, kind := range q.acks {
		x := &j.records[at]
		switch {
		case code == errcode.NotLeaderForPartition:
			x.uncertain = x.uncertain || kind != inflight.Renew && kind != inflight.Release
		case code != errcode.None: // not taken
		case kind == inflight.Renew:
			q.m.has = append(q.m.has, at)
			x.until = q.at.Add(lockTime)
		default:
			x.holder = nil
			x.over = x.over || kind != inflight.Release
		}
	}
	slices.Sort(q.m.has)
}

func (j *judge) given(m *member, a kmsg.ShareFetchResponseTopicPartitionAcquiredRecord) {
	j.note("%s is given %d-%d/%d", m.name, a.FirstOffset, a.LastOffset, a.DeliveryCount)
	for at := a.FirstOffset; at <= a.LastOffset; at++ {
		x := &j.records[at]
		switch x.given++; {
		case x.over:
			j.fail("%d has been accepted or rejected before", at)
		case x.holder != nil && x.until > j.now:
			j.fail("%s still has %d", x.holder.name, at)
		}
		x.holder, x.until = m, j.now.Add(lockTime)
		m.has = append(m.has, at)
	}
	slices.Sort(m.has) // what it says has to be in order, too
}

// hangUp ends a member's connection; it comes back with another one.
func (j *judge) hangUp(m *member) {
	j.note("%s hangs up", m.name)
	for at := range j.records {
		if j.records[at].holder == m {
			j.records[at].holder = nil
		}
	}
	if q, waits := j.asked[m.busy]; waits {
		j.said(question{m: &member{}, acks: q.acks}, errcode.NotLeaderForPartition)
	}
	old := m.conn
	m.conn, m.epoch, m.busy, m.has = m.conn+100, 0, 0, nil
	j.close(old)
}

func (j *judge) step() {
	m := j.members[j.r.IntN(len(j.members))]
	anything := func() int8 {
		return []int8{inflight.Accept, inflight.Accept, inflight.Accept, inflight.Release, inflight.Reject, inflight.Gap}[j.r.IntN(6)]
	}
	switch j.r.IntN(16) {
	case 0, 1, 2:
		n := 1 + j.r.IntN(10)
		j.records = append(j.records, make([]judged, n)...)
		j.produce(0, n, -1, "")
	case 3, 4, 5, 6, 7:
		j.ask(m, true, anything)
	case 8, 9:
		j.ask(m, false, anything)
	case 10:
		j.hangUp(m)
	case 11, 12, 13:
		j.advance(time.Duration(j.r.Int64N(int64([]time.Duration{time.Second, 20 * time.Second}[j.r.IntN(2)]))))
	case 14:
		holds, refuses := j.r.IntN(2) == 0, []int16{0, 0, errcode.UnknownServerError}[j.r.IntN(3)]
		j.note("the coordinator holds %v, refuses %d", holds, refuses)
		j.holds, j.refuses = holds, refuses
		j.settle()
	case 15:
		j.epoch += 2 // there has been another one
		j.note("leader epoch %d", j.epoch)
		for at := range j.records {
			j.records[at].holder = nil
		}
		j.apply(func(im *meta.Image) { im.Topics[1] = j.topic("t", 7, 1, j.epoch) })
	}
}

// finish has one member read all that there is.
func (j *judge) finish() {
	j.holds, j.refuses = false, 0
	j.settle()
	for _, m := range j.members {
		j.hangUp(m)
	}
	j.advance(2 * lockTime)
	last := j.members[0]
	for range 60 {
		j.ask(last, true, func() int8 { return inflight.Accept })
		j.advance(2 * time.Second)
	}
	for at, x := range j.records {
		if !x.over && !x.uncertain && x.given < deliveriesMost {
			j.fail("%d is lost: given %d times, and never accepted", at, x.given)
		}
	}
}

// Goal: a record is with one member at a time, comes again until one has accepted or rejected it, and then
// never more. Method: members that forget, time, a coordinator that refuses and is late, and new leaders, in any order;
// the judge knows only what members are told.
func TestMembersShare(t *testing.T) {
	for seed := range testtier.Pick[uint64](t, 50, 300) {
		j := &judge{world: newWorld(), t: t, r: rand.New(rand.NewPCG(seed, 1)), asked: make(map[conn.RequestID]question)}
		j.answered = j.hear
		j.apply(func(im *meta.Image) {
			im.GroupConfigs = []meta.ResourceConfig{{Resource: "g", Values: []meta.ConfigValue{
				{Name: "share.auto.offset.reset", Value: "earliest"}, {Name: "share.delivery.count.limit", Value: fmt.Sprint(deliveriesMost)},
			}}}
		})
		for i, name := range []string{"a", "b", "c"} {
			j.members = append(j.members, &member{name: name, conn: edge.ConnID(i + 1)})
		}
		for range 120 {
			j.step()
		}
		j.finish()
		if j.failed {
			t.Fatalf("seed %d\n%s", seed, strings.Join(j.story, "\n"))
		}
	}
}
