package client

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// commitState owns the consumer's dealings with committed offsets: one
// OffsetCommit and one OffsetFetch at a time.
type commitState struct {
	questions []question
	// questionsAsked counts them.
	questionsAsked uint64

	inFlight   bool
	pending    bool // commitSync goes on until an outcome that is final
	after      bool // commitSync waits for an asynchronous commit to end
	sync       bool // the one in flight or pending is commitSync's
	deadline   clock.Instant
	throwsAt   clock.Instant // the deadline of the application's own call, which may wait for an earlier commit
	attempts   int32
	offsets    []Commit
	told       Commit // what the observer is shown
	request    kmsg.OffsetCommitRequest
	tokens     []string // those in the request, as text
	response   kmsg.OffsetCommitResponse
	fetching   bool
	fetchTries int32
	nextAuto   clock.Instant
	attempt    uint64 // counts attempts of commits, for tokens
	generation int32  // under which the one in flight was sent
	memberID   string
	asked      []place // whose committed offsets are being fetched
}

// token is unique over the run: reader, boot and attempt.
func (c *Consumer) commitToken() uint64 {
	c.commit.attempt++
	return uint64(c.cfg.Index+1)<<40 | uint64(uint8(max(0, c.cfg.Boot-1)))<<32 | c.commit.attempt
}

// commitSync commits the positions; committing tells when it is over. Before a rebalance it
// tries for as long as the group waits for the member.
func (c *Consumer) commitSync() {
	if c.commit.inFlight {
		// An asynchronous one is on its way; the Java client orders them too.
		c.commit.after = true
		return
	}
	c.commit.pending, c.commit.sync, c.commit.attempts = c.gatherCommit(), true, 0
	limit := c.settings.DefaultAPITimeoutMillis
	if c.group.committing {
		limit = c.settings.MaxPollIntervalMillis
	} else {
		// Java's commitSync takes what it commits for news about the leader, be it of a deleted topic of that name.
		for i := range c.commit.offsets {
			o := &c.commit.offsets[i]
			c.meta.epochSeen(int(o.Topic), o.Partition, o.LeaderEpoch)
		}
	}
	c.commit.deadline = c.net.now.Add(millis(limit))
	c.sendCommit()
}

// committing moves a commitSync on; it returns true when that is over.
func (c *Consumer) committing() bool {
	s := &c.commit
	if s.after {
		return false
	}
	if !s.pending {
		return !s.inFlight || !s.sync
	}
	if !s.inFlight && !c.waits(timerCommitRetry) {
		if c.net.now >= s.deadline {
			c.commitOutcome(false, codeRequestTimedOut)
			return true
		}
		if len(s.offsets) == 0 && !c.gatherCommit() {
			s.pending = false
			return true
		}
		c.sendCommit()
	}
	return !s.pending
}

// gatherCommit notes all valid positions, committed before or not, as Java's allConsumed.
// One that is being validated stays out: what was handed out behind it comes again if the
// partition goes to another member now.
func (c *Consumer) gatherCommit() bool {
	s := &c.commit
	s.offsets = s.offsets[:0]
	for i := range c.partitions {
		p := &c.partitions[i]
		if p.assigned && p.state == positionValid {
			offset, epoch := c.offsetToCommit(p)
			if (c.rules.commitsChangesOnly || c.cfg.CommitsChanges) && offset == p.committed {
				continue
			}
			s.offsets = append(s.offsets, Commit{Reader: c.cfg.Index, Topic: p.topic, Partition: p.number, Offset: offset,
				LeaderEpoch: epoch, Now: c.net.now, index: c.public(p).Topic})
		}
	}
	return len(s.offsets) > 0
}

// offsetsVersion is that of an OffsetCommit or an OffsetFetch. As with Java's clients, only members of consumer groups
// name topics by id, while metadata has one of each.
func (c *Consumer) offsetsVersion(to *peer, key kmsg.Key) int16 {
	v := to.version(key)
	if !c.inConsumerGroup() || slices.ContainsFunc(c.meta.topics, func(t topicMeta) bool {
		return t.id == [16]byte{} || t.code == codeUnknownTopicPartition
	}) {
		v = min(v, offsetsByName)
	}
	return v
}

// sendCommit sends what was gathered, if the coordinator can be reached. A classic member
// commits in a stable generation only: else what it sends would be a stranger's,
// and a static member would be fenced by itself. The first attempt and each
// repetition look anew.
func (c *Consumer) sendCommit() {
	s := &c.commit
	if len(s.offsets) == 0 || s.inFlight {
		return
	}
	to := c.coordinator()
	if to == nil {
		return
	}
	if !c.cfg.Assign && !c.inConsumerGroup() && c.group.state != stable {
		mark.Hit("commit-without-a-membership")
		s.offsets = s.offsets[:0] // no attempt is under way of which to tell
		c.commitOutcome(false, codeRebalanceInProgress)
		return
	}
	req := &s.request
	topics := req.Topics[:0]
	*req = kmsg.NewOffsetCommitRequest()
	req.SetVersion(max(c.offsetsVersion(to, kmsg.OffsetCommit), 2))
	s.generation, s.memberID = c.group.generation, c.group.memberID
	req.Group, req.Generation, req.MemberID = c.settings.GroupID, s.generation, s.memberID
	if !c.cfg.Assign {
		req.InstanceID = c.instance()
	}
	s.tokens = slices.Grow(s.tokens[:0], len(s.offsets)) // the request points to them
	for i := range s.offsets {
		o := &s.offsets[i]
		name := c.cfg.Topics[o.Topic].Name
		if n := len(topics); n == 0 || topics[n-1].Topic != name {
			topics = slices.Grow(topics, 1)[:n+1]
			t := kmsg.NewOffsetCommitRequestTopic()
			t.Topic, t.TopicID, t.Partitions = name, c.meta.topics[o.Topic].id, topics[n].Partitions[:0]
			topics[n] = t
		}
		x := kmsg.NewOffsetCommitRequestTopicPartition()
		o.Token, o.Generation, o.index = c.commitToken(), s.generation, c.cfg.Topics[o.Topic].Index
		s.tokens = append(s.tokens, strconv.FormatUint(o.Token, 16))
		x.Partition, x.Offset, x.LeaderEpoch, x.Metadata = o.Partition, o.Offset, o.LeaderEpoch, &s.tokens[i]
		t := &topics[len(topics)-1]
		t.Partitions = append(t.Partitions, x)
		c.observer.CommitInvoked(c.told(o))
	}
	req.Topics = topics
	s.inFlight = true
	c.net.send(to, req, callCommit, 0)
}

func (c *Consumer) committed(r *call, body []byte) bool {
	resp := &c.commit.response
	if err := r.read(resp, body); err != nil {
		c.commitEnded(codeNetworkException)
		return false
	}
	code := codeNone
	for i := range resp.Topics {
		for k := range c.commit.request.Topics {
			if asked := &c.commit.request.Topics[k]; r.version > offsetsByName && asked.TopicID == resp.Topics[i].TopicID {
				resp.Topics[i].Topic = asked.Topic
			}
		}
		for k := range resp.Topics[i].Partitions {
			if x := resp.Topics[i].Partitions[k].ErrorCode; x != codeNone && code == codeNone {
				code = x
			}
		}
	}
	if code != codeNone {
		c.committedInPart(resp)
	}
	c.commitEnded(code)
	return true
}

// committedInPart tells of the partitions that were committed though others were not,
// as where the coordinator does not know a new one yet. The Java client gives its
// caller the first error only, but the broker has promised to keep these.
func (c *Consumer) committedInPart(resp *kmsg.OffsetCommitResponse) {
	c.commit.offsets = slices.DeleteFunc(c.commit.offsets, func(o Commit) bool {
		kept := commitCode(resp, c.cfg.Topics[o.Topic].Name, o.Partition) == codeNone
		if kept {
			c.tellCommit(&o, true, codeNone)
		}
		return kept
	})
}

// commitCode is what an answer says of one partition.
func commitCode(resp *kmsg.OffsetCommitResponse, topic string, partition int32) int16 {
	for i := range resp.Topics {
		for _, p := range resp.Topics[i].Partitions {
			if resp.Topics[i].Topic == topic && p.Partition == partition {
				return p.ErrorCode
			}
		}
	}
	return codeUnknownServer
}

// commitEnded takes the outcome of one request; a commitSync goes on after
// errors that may pass. An answer to a membership that has been given up since
// says nothing about the present one.
func (c *Consumer) commitEnded(code int16) {
	s := &c.commit
	s.inFlight = false
	unchanged := s.generation == c.group.generation && s.memberID == c.group.memberID
	switch code {
	case codeNotCoordinator, codeCoordinatorNotAvail, codeRequestTimedOut, codeNetworkException:
		c.coordinatorUnknown()
	case codeIllegalGeneration, codeUnknownMember:
		if unchanged && !c.inConsumerGroup() { // there it is for heartbeats to say
			c.forgetGeneration(code)
		}
	case codeFencedInstanceID:
		if unchanged {
			c.fatal(code, "another member has the group.instance.id")
		}
	case codeRebalanceInProgress:
		c.group.rejoin = true
		c.rules.rebalanceBegan(c)
	}
	again := retriable(code) && code != codeRebalanceInProgress
	if c.inConsumerGroup() && c.group.committing {
		// The epoch has moved on meanwhile; and a partition that is gone must not keep the others.
		again = again && code != codeUnknownTopicPartition || code == codeStaleMemberEpoch && c.group.generation >= 0
	}
	if s.pending && again && c.net.now < s.deadline {
		c.tellCommitted(false, code)
		c.waitRetry(timerCommitRetry, s.attempts)
		if c.group.committing {
			s.offsets = s.offsets[:0] // the next try names what has been handed out by then
		}
		if !c.group.committing || c.inConsumerGroup() { // else it comes as soon as this one
			s.attempts++
		}
		return
	}
	if !s.sync && again {
		c.autoCommitIn(c.net.common.RetryBackoffMillis)
	}
	c.commitOutcome(code == codeNone, code)
}

func (c *Consumer) commitOutcome(ok bool, code int16) {
	c.tellCommitted(ok, code)
	if !ok {
		c.commitFailed(code)
	}
	c.commit.pending = false
	c.commit.offsets = c.commit.offsets[:0]
	if c.commit.after {
		c.commit.after = false
		c.commitSync()
	}
}

// tellCommitted reports the outcome of each partition. A lost answer is code 0
// and not ok: nobody knows.
func (c *Consumer) tellCommitted(ok bool, code int16) {
	if code == codeNetworkException || code == codeRequestTimedOut {
		code = codeNone
	}
	for i := range c.commit.offsets {
		c.tellCommit(&c.commit.offsets[i], ok, code)
	}
}

func (c *Consumer) tellCommit(o *Commit, ok bool, code int16) {
	if p := c.partition(int(o.Topic), o.Partition); ok && p != nil {
		p.committed = o.Offset
	}
	c.observer.Committed(c.told(o), ok, code)
}

// told is a commit as the observer sees it, until the next call.
func (c *Consumer) told(o *Commit) *Commit {
	t := &c.commit.told
	*t = *o
	t.Topic, t.Now = o.index, c.net.now
	return t
}

// Undecided lists the commits that have been sent and not been answered. When the
// process is killed, nobody is ever told of an answer.
func (c *Consumer) Undecided() (out []Commit) {
	if c.commit.inFlight {
		for i := range c.commit.offsets {
			out = append(out, *c.told(&c.commit.offsets[i]))
		}
	}
	return out
}

// autoCommit commits in the background what earlier polls have returned.
func (c *Consumer) autoCommit() {
	s := &c.commit
	if s.inFlight && c.settings.EnableAutoCommit {
		c.pipelineCommit()
	}
	if !c.settings.EnableAutoCommit || c.settings.GroupID == "" || s.inFlight || s.pending {
		return
	}
	if c.net.now < s.nextAuto {
		return
	}
	c.autoCommitIn(c.settings.AutoCommitIntervalMillis)
	if c.gatherCommit() {
		if !c.phased.autoCommit {
			c.autoCommitIn(c.period(&c.phased.autoCommit, c.settings.AutoCommitIntervalMillis).Milliseconds())
		}
		s.sync = false
		if c.sendCommit(); !s.inFlight {
			c.autoCommitIn(c.net.common.RetryBackoffMillis)
		}
	}
}

func (c *Consumer) autoCommitIn(ms int64) {
	c.commit.nextAuto = c.net.now.Add(millis(ms))
	if ms > 0 { // otherwise the next poll or response brings the commit, and a timer would fire for ever at this instant
		c.set(timerAutoCommit, c.commit.nextAuto)
	}
}

// askCommitted fetches the group's offsets for partitions without a position.
func (c *Consumer) askCommitted() {
	s := &c.commit
	if c.settings.GroupID == "" || s.fetching {
		return
	}
	var about []place
	for i := range c.partitions {
		if p := &c.partitions[i]; p.assigned && p.state == positionNone && p.retryAt <= c.net.now {
			about = append(about, place{p.topic, p.number})
		}
	}
	if len(about) == 0 {
		return
	}
	to := c.coordinator()
	if to == nil {
		return
	}
	req := kmsg.NewPtrOffsetFetchRequest()
	req.SetVersion(max(c.offsetsVersion(to, kmsg.OffsetFetch), 1))
	req.RequireStable = true
	g := kmsg.NewOffsetFetchRequestGroup()
	g.Group = c.settings.GroupID
	if c.inConsumerGroup() && c.group.generation >= 0 { // classic members are not checked
		g.MemberID, g.MemberEpoch = &c.group.memberID, c.group.generation
	}
	for _, x := range about {
		name := c.cfg.Topics[x.topic].Name
		if n := len(g.Topics); n == 0 || g.Topics[n-1].Topic != name {
			t := kmsg.NewOffsetFetchRequestGroupTopic()
			t.Topic, t.TopicID = name, c.meta.topics[x.topic].id
			g.Topics = append(g.Topics, t)
		}
		t := &g.Topics[len(g.Topics)-1]
		t.Partitions = append(t.Partitions, x.number)
	}
	req.Groups = append(req.Groups, g)
	req.Group = g.Group // up to version 7, which knows one group
	for i := range g.Topics {
		req.Topics = append(req.Topics, kmsg.OffsetFetchRequestTopic{Topic: g.Topics[i].Topic, Partitions: g.Topics[i].Partitions})
	}
	s.fetching, s.asked = true, about
	for _, x := range about {
		c.observer.FetchInvoked(c.cfg.Index, c.public(c.partition(int(x.topic), x.number)))
	}
	c.net.send(to, req, callOffsetFetch, 0)
}

func (c *Consumer) offsetsFetched(r *call, body []byte) bool {
	resp := kmsg.NewPtrOffsetFetchResponse()
	if err := r.read(resp, body); err != nil {
		c.offsetsFailed(codeNetworkException)
		return false
	}
	if code := offsetFetchCode(resp); code != codeNone {
		c.offsetsFailed(code)
		return true
	}
	c.commit.fetching, c.commit.fetchTries = false, 0
	for i := range resp.Topics {
		for k := range resp.Topics[i].Partitions {
			x := &resp.Topics[i].Partitions[k]
			c.offsetFetched(c.meta.topicByName(resp.Topics[i].Topic), x.Partition, x.Offset, x.LeaderEpoch, x.Metadata)
		}
	}
	for g := range resp.Groups {
		for i := range resp.Groups[g].Topics {
			t := &resp.Groups[g].Topics[i]
			topic := c.meta.topicByName(t.Topic)
			if r.version > offsetsByName {
				topic = c.meta.topicByID(t.TopicID)
			}
			for k := range t.Partitions {
				x := &t.Partitions[k]
				c.offsetFetched(topic, x.Partition, x.Offset, x.LeaderEpoch, x.Metadata)
			}
		}
	}
	c.unanswered() // what the answer left out
	return true
}

// offsetFetchCode is the error of a whole answer or of any partition in it. One whose offset may
// yet be changed by an open transaction (KIP-447) holds up all that were asked about, as in Java.
func offsetFetchCode(resp *kmsg.OffsetFetchResponse) int16 {
	code := resp.ErrorCode
	for i := range resp.Topics {
		for k := range resp.Topics[i].Partitions {
			code = cmp.Or(code, resp.Topics[i].Partitions[k].ErrorCode)
		}
	}
	for g := range resp.Groups {
		code = cmp.Or(code, resp.Groups[g].ErrorCode)
		for i := range resp.Groups[g].Topics {
			for k := range resp.Groups[g].Topics[i].Partitions {
				code = cmp.Or(code, resp.Groups[g].Topics[i].Partitions[k].ErrorCode)
			}
		}
	}
	return code
}

// unanswered says of what was asked that there is no answer.
func (c *Consumer) unanswered() {
	for _, x := range c.commit.asked {
		c.tellFetched(x, -1, 0, false)
	}
	c.commit.asked = c.commit.asked[:0]
}

func (c *Consumer) tellFetched(x place, offset int64, token uint64, ok bool) {
	tp := TopicPartition{Topic: c.cfg.Topics[x.topic].Index, Partition: x.number}
	c.observer.FetchAnswered(c.cfg.Index, tp, offset, token, ok)
}

func (c *Consumer) offsetFetched(index int, number int32, offset int64, epoch int32, metadata *string) {
	i := slices.Index(c.commit.asked, place{int32(index), number})
	if i < 0 {
		return // the topic has been recreated since it was asked for
	}
	var token uint64
	if metadata != nil && *metadata != "" {
		// A commit of ours bears our token; a foreign one none.
		token, _ = strconv.ParseUint(*metadata, 16, 64)
	}
	x := c.commit.asked[i]
	c.commit.asked = cut(c.commit.asked, i)
	c.tellFetched(x, offset, token, true)
	p := c.partition(index, number)
	if p == nil || !p.assigned || p.state != positionNone {
		return
	}
	if offset < 0 {
		c.reset(p, PositionReset)
		return
	}
	c.meta.epochSeen(index, number, epoch)
	c.seek(p, offset, epoch, PositionCommitted)
}

func (c *Consumer) offsetsFailed(code int16) {
	s := &c.commit
	s.fetching = false
	c.unanswered()
	switch code {
	case codeNotCoordinator, codeCoordinatorNotAvail, codeNetworkException:
		c.coordinatorUnknown()
	}
	wait := c.net.retryBackoff(s.fetchTries)
	s.fetchTries++
	for i := range c.partitions {
		if p := &c.partitions[i]; p.assigned && p.state == positionNone {
			p.retryAt = c.net.now.Add(wait)
		}
	}
}
