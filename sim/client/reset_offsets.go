package client

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// offsetsReset is a ResetOffsets under way, as kafka-consumer-groups --reset-offsets --execute
// goes about it: each step is taken when those before have been answered.
//
//	coordinator --> committed offsets, for Shift --> first and last offsets --> commit
//
// The offsets are found once. Only their commit is repeated, until the group is empty.
type offsetsReset struct {
	coordinator int32 // noBroker until it is known
	fetched     bool  // committed offsets are known
	partitions  []resetPartition
}

type resetPartition struct {
	TopicPartition
	committed int64         // -1 is none
	listed    []int64       // the answers to the operation's timestamps so far
	asked     clock.Instant // when the last of them was asked for
	commit    Commit        // the newest attempt
}

// timestamps are what partitions are asked for with ListOffsets.
func (a *Admin) timestamps(o *Operation) []int64 {
	list := []int64{listEarliest, listLatest}
	if o.Ago > 0 {
		list = append(list, int64(a.net.wall)-o.Ago.Milliseconds())
	}
	return list
}

// offset is where the group goes on, within what the partition has.
func (p *resetPartition) offset(o *Operation) int64 {
	first, end := p.listed[0], p.listed[1]
	switch {
	case o.To != nil:
		return min(max(o.To[slices.Index(o.Of, p.TopicPartition)], first), end)
	case o.Latest, o.Ago > 0 && p.listed[2] < 0:
		return end
	case o.Ago > 0:
		return p.listed[2]
	case o.Shift != 0:
		return min(max(p.committed+o.Shift, first), end)
	}
	return first
}

// resetOffsets takes the next step.
func (a *Admin) resetOffsets(o *Operation) {
	if o.reset == nil {
		o.reset = &offsetsReset{coordinator: noBroker}
		for _, tp := range o.Of {
			o.reset.partitions = append(o.reset.partitions, resetPartition{TopicPartition: tp})
		}
	}
	r := o.reset
	a.reset = r
	if r.coordinator == noBroker {
		if p := a.anyBroker(); p != nil {
			a.sendReset(p, coordinatorRequest(p, coordinatesGroup, o.Group))
		}
		return
	}
	if o.Shift != 0 && !r.fetched {
		if p := a.member(r.coordinator); p != nil {
			a.sendReset(p, committedRequest(p, o.Group, true))
		}
		return
	}
	timestamps := a.timestamps(o)
	for i := range r.partitions {
		if q := &r.partitions[i]; len(q.listed) < len(timestamps) {
			if p := a.member(a.meta.partition(int(q.Topic), q.Partition).leader); p != nil {
				q.asked = a.net.now
				a.sendReset(p, a.listRequest(p, q, timestamps[len(q.listed)]))
			}
			return
		}
	}
	if p := a.member(r.coordinator); p != nil {
		a.sendReset(p, a.resetRequest(p, o))
	}
}

// member returns a broker that metadata lists, if it is ready. Of another one the step fails.
func (a *Admin) member(id int32) *peer {
	if id < 0 || a.meta.find(id) < 0 {
		a.meta.request()
		a.resetFailed(codeBrokerNotAvailable)
		return nil
	}
	return a.net.reach(id)
}

func (a *Admin) sendReset(p *peer, req kmsg.Request) {
	a.operating = true
	a.net.send(p, req, callReset, 0)
}

// resetFailed tries a step again later. Who leads and who coordinates may have changed.
func (a *Admin) resetFailed(code int16) {
	a.reset.coordinator = noBroker
	a.meta.request()
	a.operationEnded(code)
}

func committedRequest(p *peer, group string, stable bool) kmsg.Request {
	req := kmsg.NewPtrOffsetFetchRequest()
	req.SetVersion(max(min(p.version(kmsg.OffsetFetch), offsetsByName), 1))
	req.Group, req.RequireStable = group, stable // without topics it is all of them
	g := kmsg.NewOffsetFetchRequestGroup()
	g.Group = group
	req.Groups = append(req.Groups, g)
	return req
}

func (a *Admin) listRequest(p *peer, about *resetPartition, timestamp int64) kmsg.Request {
	req := kmsg.NewPtrListOffsetsRequest()
	req.SetVersion(max(p.version(kmsg.ListOffsets), 1))
	req.ReplicaID, req.TimeoutMillis = -1, int32(a.net.common.RequestTimeoutMillis)
	t, q := kmsg.NewListOffsetsRequestTopic(), kmsg.NewListOffsetsRequestTopicPartition()
	t.Topic, q.Partition, q.Timestamp = a.cfg.Topics[about.Topic].Name, about.Partition, timestamp
	t.Partitions = append(t.Partitions, q)
	req.Topics = append(req.Topics, t)
	return req
}

// resetRequest commits for the group as nobody in it: its coordinator takes that while it is
// empty. What has no committed offset cannot be shifted, and stays as it is.
func (a *Admin) resetRequest(p *peer, o *Operation) kmsg.Request {
	r := a.reset
	r.partitions = slices.DeleteFunc(r.partitions, func(q resetPartition) bool { return o.Shift != 0 && q.committed < 0 })
	req := adminCommitRequest(p, o.Group)
	for i := range r.partitions {
		q := &r.partitions[i]
		a.resets++
		q.commit = Commit{Reader: -1, Topic: q.Topic, Partition: q.Partition, Offset: q.offset(o), LeaderEpoch: -1, Generation: -1,
			Token: resetToken | a.resets, Now: a.net.now}
		if o.Ago > 0 {
			q.commit.Since = q.asked.Add(-o.Ago)
			mark.If(q.listed[2] < 0, "acked-and-not-yet-listed")
			if q.listed[2] >= 0 { // else it is the high watermark, at which a record of any age may come to stand
				q.commit.Asked = q.asked
			}
		}
		addAdminCommit(req, a.cfg.Topics[q.Topic].Name, &q.commit)
		if a.cfg.Observer != nil {
			a.cfg.Observer.Resetting(o.Group, &q.commit)
		}
	}
	return req
}

func adminCommitRequest(p *peer, group string) *kmsg.OffsetCommitRequest {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.SetVersion(max(min(p.version(kmsg.OffsetCommit), offsetsByName), 2))
	req.Group, req.Generation = group, -1
	return req
}

func addAdminCommit(req *kmsg.OffsetCommitRequest, topic string, c *Commit) {
	if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != topic {
		t := kmsg.NewOffsetCommitRequestTopic()
		t.Topic = topic
		req.Topics = append(req.Topics, t)
	}
	x := kmsg.NewOffsetCommitRequestTopicPartition()
	x.Partition, x.Offset, x.LeaderEpoch = c.Partition, c.Offset, -1
	x.Metadata = kmsg.StringPtr(strconv.FormatUint(c.Token, 16))
	t := &req.Topics[len(req.Topics)-1]
	t.Partitions = append(t.Partitions, x)
}

// resetToken marks the tokens of an administrator's commits: readers' begin with their number.
const resetToken = 1 << 63

// resetAnswered takes the answer to a step; body is nil if there will be none.
func (a *Admin) resetAnswered(c *call, body []byte) {
	a.operating = false
	code := codeNetworkException
	switch kmsg.Key(c.key) {
	case kmsg.FindCoordinator:
		if found, err := readCoordinator(c, body); err == nil {
			if code = found.code; code == codeNone {
				a.reset.coordinator = found.node
				a.net.address(found.node, found.host, found.port)
			}
		}
	case kmsg.OffsetFetch:
		code = a.committedFetched(c, body)
	case kmsg.ListOffsets:
		code = a.offsetListed(c, body)
	case kmsg.OffsetCommit:
		if code = a.resetCommitted(c, body); code == codeNone {
			a.operationEnded(codeNone)
			return
		}
	}
	if code != codeNone {
		a.resetFailed(code)
	}
}

func (a *Admin) committedFetched(c *call, body []byte) int16 {
	resp := kmsg.NewPtrOffsetFetchResponse()
	if c.read(resp, body) != nil {
		return codeNetworkException
	}
	for i := range a.reset.partitions {
		a.reset.partitions[i].committed = -1
	}
	code := resp.ErrorCode
	for i := range resp.Groups {
		code = resp.Groups[i].ErrorCode
	}
	take := func(topic string, partition int32, offset int64, of int16) {
		for i := range a.reset.partitions {
			if q := &a.reset.partitions[i]; a.cfg.Topics[q.Topic].Name == topic && q.Partition == partition {
				if q.committed = offset; of != codeNone {
					code = of
				}
			}
		}
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			take(t.Topic, p.Partition, p.Offset, p.ErrorCode)
		}
	}
	for _, g := range resp.Groups {
		for _, t := range g.Topics {
			for _, p := range t.Partitions {
				take(t.Topic, p.Partition, p.Offset, p.ErrorCode)
			}
		}
	}
	a.reset.fetched = code == codeNone
	return code
}

func (a *Admin) offsetListed(c *call, body []byte) int16 {
	resp := kmsg.NewPtrListOffsetsResponse()
	if c.read(resp, body) != nil || len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return codeNetworkException
	}
	x := &resp.Topics[0].Partitions[0]
	if x.ErrorCode == codeNone {
		at := slices.IndexFunc(a.reset.partitions, func(q resetPartition) bool {
			return a.cfg.Topics[q.Topic].Name == resp.Topics[0].Topic && q.Partition == x.Partition
		})
		a.reset.partitions[at].listed = append(a.reset.partitions[at].listed, x.Offset)
	}
	return x.ErrorCode
}

func (a *Admin) resetCommitted(c *call, body []byte) (code int16) {
	resp := kmsg.NewPtrOffsetCommitResponse()
	answered := c.read(resp, body) == nil
	for i := range a.reset.partitions {
		q := &a.reset.partitions[i]
		of := codeNetworkException
		if answered {
			of = commitCode(resp, a.cfg.Topics[q.Topic].Name, q.Partition)
		}
		if q.commit.Now = a.net.now; a.cfg.Observer != nil {
			a.cfg.Observer.Reset(&q.commit, of)
		}
		if of != codeNone {
			code = of
		}
	}
	return code
}
