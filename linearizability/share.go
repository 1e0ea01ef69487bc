package linearizability

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// Acquisition says that a member of a share group (KIP-932) has been given records, which nobody
// else is to be given until it has spoken about them or its lock is over.
type Acquisition struct {
	Reader  int32
	Broker  int32 // that has given it to them
	Session int64 // of the reader with the broker
	// Term is the leader epoch in which the broker was asked and has answered; -1 where that is not
	// known, or another broker may have led.
	Term        int32
	First, Last int64
	Count       int16 // how often the records have been delivered, as the leader says
	// Asked and Answered are when the request was sent and the answer came, in nanoseconds.
	Asked, Answered int64
}

// Said is what a member says of a record.
type Said uint8

// What members say.
const (
	Accepted Said = iota
	Rejected      // or there is no record
	Released
	Renewed // it needs the record for longer
)

// ShareRules are what a group's configuration says.
type ShareRules struct {
	Limit int16 // share.delivery.count.limit
	Lock  int64 // share.record.lock.duration.ms, in nanoseconds
}

// ShareChecker holds share groups to what leaders and the share coordinator promise them: who has had
// a record accepted is not asked again, a lock keeps others away, and deliveries are counted.
// Its memory is that of the records that members hold, and of two minutes of acknowledgements.
type ShareChecker struct {
	naming
	groups   map[int32]*shareGroup // only looked up
	parts    []*sharePartition
	doubts   []shareDoubt
	excesses []shareExcess
	findings Findings
	progress int64
	overflow bool
	// markers counts the transaction markers in [from, to).
	markers func(p Partition, from, to int64) int64
}

// shareGroup is what is known of a group.
type shareGroup struct {
	ShareRules
	lost int32 // answers, each of which may have delivered any record once
}

// sharePartition is what a group has done with a partition.
type sharePartition struct {
	key    OffsetKey
	given  intervals   // to anybody,
	handed intervals   // and by clients to their applications
	done   intervals   // what nobody is to be given any more
	late   []shareDone // the newest of it
	open   []shareRun  // what somebody was given and nobody is done with, by offset
	// lost are answers that may have delivered records of the partition by a leader that went on to lead
	// in its term, and remembers; of doubts, those since its last delivery, that is not known yet.
	term         int32
	lost, doubts int16
	givenUp      int64 // records that members were done with when they had been archived
	logStart     int64
}

// shareDone is when it was confirmed that records are done with.
type shareDone struct{ first, last, at int64 }

// shareRun are consecutive records that were last given to the same member, equally often.
type shareRun struct {
	Acquisition
	event    uint64
	spoken   bool  // the member has said something about them
	released int64 // when the broker was known to know that others may have them; 0 is never
	renewing int64 // when it was last asked to let the member have them for longer
	unsure   bool  // the broker's answer to that is lost
	missed   int32 // responses lost since then, each of which may have delivered them again
	// deletedSince is how far the log start has moved since they reached the delivery limit.
	deletedSince int64
}

// shareDoubt is a finding that holds if a session was there all the time: when it ends, its broker gives
// to others what the member held, and may know sooner than the member.
type shareDoubt struct {
	reader, broker int32
	session, after int64
	finding        Finding
}

// shareExcess is a finding that holds if no more answers turn out to be lost than are missing: deliveries were
// counted of which nobody had heard by then.
type shareExcess struct {
	key     OffsetKey
	at      int64 // when the answer came that has the count
	missing int32
	finding Finding
}

// doubtsMax and openRunsMax bound what is remembered.
const (
	doubtsMax   = 1024
	openRunsMax = 1 << 16
	// lateNanos is longer than any request is waited for.
	lateNanos = 60_000_000_000
)

// NewShareChecker returns a checker that knows no group yet. It takes [TransactionChecker.Markers]. Members acquire
// a marker as they acquire a record, but a marker that reaches the delivery limit is no record that the group has given up.
func NewShareChecker(markers func(p Partition, from, to int64) int64) *ShareChecker {
	return &ShareChecker{groups: map[int32]*shareGroup{}, markers: markers}
}

// withoutMarkers calls do with each run of records in [from, to).
func (c *ShareChecker) withoutMarkers(p Partition, from, to int64, do func(from, to int64)) {
	switch markers := c.markers(p, from, to); {
	case markers <= 0:
		do(from, to)
	case markers >= to-from:
		mark.Hit("marker-at-the-delivery-limit")
	default:
		middle := from + (to-from)/2
		c.withoutMarkers(p, from, middle, do)
		c.withoutMarkers(p, middle, to, do)
	}
}

// Rules announces a group.
func (c *ShareChecker) Rules(group int32, r ShareRules) { c.groups[group] = &shareGroup{ShareRules: r} }

func (c *ShareChecker) of(key OffsetKey) *sharePartition {
	for _, p := range c.parts {
		if p.key == key {
			return p
		}
	}
	p := &sharePartition{key: key, term: -1}
	c.parts = append(c.parts, p)
	return p
}

// Acquired takes in that a member was given records.
func (c *ShareChecker) Acquired(key OffsetKey, a Acquisition, event uint64) {
	p, rules := c.of(key), c.groups[key.Group]
	c.heard(a.Asked, func(x *shareExcess) bool { return x.key == key && x.finding.Offset <= a.Last })
	found := func(kind Kind, at int64, before shareRun, text string, args ...any) Finding {
		now := Witness{event, 0, a.First, fmt.Sprintf("%s received %d to %d, ", c.readerName(a.Reader), a.First, a.Last) + fmt.Sprintf(text, args...)}
		if before.event == 0 {
			return Finding{Kind: kind, Partition: key.Partition, Offset: at, First: now}
		}
		return Finding{Kind: kind, Partition: key.Partition, Offset: at, Second: now,
			First: Witness{before.event, 0, before.First, fmt.Sprintf("%s had received %d to %d, delivered %d times", c.readerName(before.Reader), before.First, before.Last, before.Count)}}
	}
	// A broker that was cut off may not know that it leads no more, nor what others are done with since.
	deposed := a.Term < 0
	if again := p.done.covered(a.First, a.Last+1) - p.doneSince(a.First, a.Last, a.Asked); again > 0 && !mark.If(deposed, "given-by-a-deposed-leader") {
		c.findings.add(found(DeliveredAgain, a.First, shareRun{}, "of which %d had been acknowledged before its request", again))
	}
	if a.Count < 1 || a.Count > rules.Limit {
		c.findings.add(found(WrongDeliveryCount, a.First, shareRun{}, "delivered %d times, and the limit is %d", a.Count, rules.Limit))
	} else if missing := rules.unheard(&a, 0); missing > 0 && p.given.covered(a.First, a.Last+1) == 0 && !p.given.overflow {
		c.exceeds(shareExcess{key, a.Answered, missing, found(WrongDeliveryCount, a.First, shareRun{}, "with delivery count %d, although they had never been delivered", a.Count)})
	}
	counted, earlier := a.Count, p.cut(a.First, a.Last)
	for _, r := range earlier {
		switch {
		case deposed:
			counted = max(counted, r.Count)
		case a.Count > rules.Limit:
		case rules.unheard(&a, r.Count) > 0:
			c.exceeds(shareExcess{key, a.Answered, rules.unheard(&a, r.Count), found(WrongDeliveryCount, r.First, r, "delivered %d times", a.Count)})
		case r.released > 0 && a.Asked > r.released && a.Count <= r.Count:
			c.findings.add(found(WrongDeliveryCount, r.First, r, "with delivery count %d, although they had been released", a.Count))
		}
		if held := !r.spoken && r.Term >= 0 && r.Term == a.Term && r.Broker == a.Broker && a.Answered < r.Asked+rules.Lock; held {
			c.doubt(shareDoubt{r.Reader, r.Broker, r.Session, a.Answered, found(TwoHolders, r.First, r, "while the lock was still active")})
		}
	}
	if a.Term == p.term {
		p.lost += p.doubts
	}
	p.term, p.doubts = a.Term, 0
	p.given.add(a.First, a.Last+1)
	a.Count = counted
	p.insert(shareRun{Acquisition: a, event: event})
	for _, r := range earlier {
		// The lock expired while the response was in flight, and the next delivery arrived first.
		if mark.If(r.Term == a.Term && r.Count > a.Count && r.Answered > a.Asked, "delivery-overtaken-by-the-next") {
			p.cut(r.First, r.Last)
			p.insert(r)
		}
	}
	c.overflow = c.overflow || len(p.open) > openRunsMax
}

// unheard is how many deliveries are counted beside those that the group knows. Answers that were lost may have
// brought the records, too, and so may those that are still to come.
func (g *shareGroup) unheard(a *Acquisition, known int16) int32 {
	return int32(a.Count) - int32(known) - 1 - g.lost
}

func (c *ShareChecker) exceeds(x shareExcess) {
	if len(c.excesses) < doubtsMax {
		c.excesses = append(c.excesses, x)
	}
}

// heard takes in what has become of a request that was sent at an instant: it may explain a delivery that had
// been counted by then.
func (c *ShareChecker) heard(asked int64, of func(*shareExcess) bool) {
	c.excesses = slices.DeleteFunc(c.excesses, func(x shareExcess) bool { return asked <= x.at && of(&x) && x.missing == 1 })
	for i := range c.excesses {
		if x := &c.excesses[i]; asked <= x.at && of(x) {
			x.missing--
		}
	}
}

func (c *ShareChecker) doubt(d shareDoubt) {
	if len(c.doubts) == doubtsMax {
		c.doubts = c.doubts[1:]
	}
	c.doubts = append(c.doubts, d)
}

// Continued says that a broker has answered a request, sent at an instant, in a session of a member: until
// then the session was there.
func (c *ShareChecker) Continued(reader, broker int32, session, asked int64) {
	if len(c.doubts) == 0 {
		return
	}
	c.doubts = slices.DeleteFunc(c.doubts, func(d shareDoubt) bool {
		if d.reader != reader || d.broker != broker {
			return false
		}
		if d.session == session && asked <= d.after {
			return false
		}
		if d.session == session {
			c.findings.add(d.finding)
		}
		return true
	})
}

// Unanswered says that the answer to a request that a member of a group sent at an instant is lost, and with it
// records of these partitions that it may have been given.
func (c *ShareChecker) Unanswered(group int32, partitions []Partition, asked int64) {
	c.groups[group].lost++
	c.heard(asked, func(x *shareExcess) bool { return x.key.Group == group })
	for _, name := range partitions {
		p := c.of(OffsetKey{group, name})
		p.doubts++
		for i := range p.open {
			p.open[i].missed++ // even under a lock: the broker may serve an abandoned request after the lock has expired
		}
	}
}

// Speaks says that a member sends its word about records: from now on they may be another's, unless it is
// that it needs them for longer.
func (c *ShareChecker) Speaks(key OffsetKey, reader int32, first, last int64, said Said, now int64) {
	p := c.of(key)
	for _, r := range p.cut(first, last) {
		switch {
		case r.Reader != reader:
		case said == Renewed:
			r.renewing = now
		default:
			r.spoken = true
		}
		p.insert(r)
	}
}

// Confirmed says that the broker has taken a member's word.
func (c *ShareChecker) Confirmed(key OffsetKey, reader int32, first, last int64, said Said, now int64, event uint64) {
	p, rules := c.of(key), c.groups[key.Group]
	runs := p.cut(first, last)
	if said == Released || said == Renewed {
		for _, r := range runs {
			switch {
			case r.Reader != reader:
			case said == Released:
				r.released = now
			default:
				r.Asked, r.Answered = r.renewing, now
			}
			p.insert(r)
		}
		return
	}
	// A word about what others are done with does nothing, and is taken; one about what they have is not.
	for _, r := range runs {
		if rules.exhausted(&r, now) { // a word about what is archived is taken, and does nothing
			p.givenUp += r.Last + 1 - r.First - c.markers(key.Partition, r.First, r.Last+1)
		}
		if r.Reader != reader && !r.spoken && r.Term >= 0 && now < r.Asked+rules.Lock {
			c.findings.add(Finding{Kind: TakenFromOther, Partition: key.Partition, Offset: r.First, Records: r.Last + 1 - r.First,
				First:  Witness{r.event, 0, r.First, fmt.Sprintf("%s received %d to %d", c.readerName(r.Reader), r.First, r.Last)},
				Second: Witness{event, 0, r.First, fmt.Sprintf("the leader accepted an acknowledgement for them from %s", c.readerName(reader))}})
		}
	}
	c.progress += p.done.add(first, last+1)
	if n := len(p.late); n > 0 && p.late[n-1].last+1 == first && now-p.late[n-1].at < lateNanos/1000 {
		p.late[n-1].last, p.late[n-1].at = last, now
	} else {
		if n > 0 && now-p.late[0].at > 2*lateNanos {
			p.late = slices.DeleteFunc(p.late, func(d shareDone) bool { return now-d.at > lateNanos })
		}
		p.late = append(p.late, shareDone{first, last, now})
	}
}

// Archived reports whether all of some records had reached their delivery limit by an instant. A leader confirms an
// acknowledgement of such records, which does nothing.
func (c *ShareChecker) Archived(key OffsetKey, first, last, now int64) bool {
	p, rules, left := c.of(key), c.groups[key.Group], last+1-first
	for i := range p.open {
		if r := &p.open[i]; r.First <= last && r.Last >= first && rules.exhausted(r, now) {
			left -= min(r.Last, last) + 1 - max(r.First, first)
		}
	}
	return left <= 0
}

// Held calls do with the runs of [first, last] that a member has, and of which its leader will take its word.
func (c *ShareChecker) Held(key OffsetKey, reader int32, first, last, now int64, do func(from, to int64)) {
	p, rules := c.of(key), c.groups[key.Group]
	if first = max(first, p.logStart); first > last {
		return
	}
	for i := range p.open {
		if r := &p.open[i]; r.Reader == reader && r.First <= last && r.Last >= first && !rules.exhausted(r, now) {
			do(max(r.First, first), min(r.Last, last)+1)
		}
	}
}

// Exhausted calls do with the records that were given to members as often as they may be, in the leader epoch
// that lasts at an instant.
func (c *ShareChecker) Exhausted(key OffsetKey, term int32, at int64, do func(from, to int64)) {
	p, rules := c.of(key), c.groups[key.Group]
	for i := range p.open {
		if r := &p.open[i]; r.Term == term && !r.unsure && rules.exhausted(r, at) && p.done.covered(r.First, r.Last+1) == 0 {
			if from := max(r.First, p.logStart-r.deletedSince); !mark.If(from > r.Last, "deleted-during-the-last-delivery") {
				c.withoutMarkers(key.Partition, from, r.Last+1, do)
			}
		}
	}
}

// LogStart says that the records below an offset are deleted. The leader archives those that members still have, so
// [ShareChecker.Held] and [ShareChecker.Exhausted] leave them out.
func (c *ShareChecker) LogStart(key OffsetKey, offset, now int64) {
	p, rules := c.of(key), c.groups[key.Group]
	for i := range p.open {
		if r := &p.open[i]; rules.exhausted(r, now) {
			r.deletedSince += offset - p.logStart
		}
	}
	p.logStart = offset
}

// Unsure says that nobody knows whether the broker has taken a member's word.
func (c *ShareChecker) Unsure(key OffsetKey, reader int32, first, last int64) {
	p := c.of(key)
	for _, r := range p.cut(first, last) {
		r.unsure = r.unsure || r.Reader == reader
		p.insert(r)
	}
}

// Truncated says that records from an offset on are gone: others may take their places.
func (c *ShareChecker) Truncated(name Partition, offset int64) {
	for _, p := range c.parts {
		if p.key.Partition == name {
			p.given.remove(offset, 1<<62)
			p.handed.remove(offset, 1<<62)
			p.done.remove(offset, 1<<62)
			p.cut(offset, 1<<62)
			p.logStart = min(p.logStart, offset)
		}
	}
}

// Open counts the records of [start, end) that the group still has to do: nobody is done with them, and
// they have not been delivered as often as they may be. Where the broker's word about some is lost they are
// done, or come again.
func (c *ShareChecker) Open(key OffsetKey, start, end, now int64) int64 {
	p, rules := c.of(key), c.groups[key.Group]
	if p.done.overflow {
		return 0 // nobody knows, and Finish says so
	}
	open := end - start - p.done.covered(start, end)
	for _, r := range p.open {
		mayBeArchived := mark.If(r.Count < rules.Limit && int32(r.Count)+r.missed >= int32(rules.Limit), "share-group-after-a-restored-backup")
		unsure := (mayBeArchived || r.unsure) && (r.released > 0 || now > r.Answered+rules.Lock)
		if from, to := max(r.First, start), min(r.Last+1, end); from < to && (unsure || rules.exhausted(&r, now)) {
			open -= to - from - p.done.covered(from, to)
		}
	}
	return max(open, 0)
}

// exhausted tells whether nobody is to be given records again, as often as they have been delivered: they are archived.
func (g *shareGroup) exhausted(r *shareRun, now int64) bool {
	return r.Count >= g.Limit && (r.released > 0 || now > r.Answered+g.Lock)
}

// GivenUp counts the records that a group was given as often as it may be, without any member's having been
// done with them in time.
func (c *ShareChecker) GivenUp(group int32, now int64) (count int64) {
	for _, p := range c.parts {
		if p.key.Group != group {
			continue
		}
		count += p.givenUp
		for i := range p.open {
			if r := &p.open[i]; !r.unsure && c.groups[group].exhausted(r, now) {
				c.withoutMarkers(p.key.Partition, r.First, r.Last+1, func(from, to int64) { count += to - from - p.done.covered(from, to) })
			}
		}
	}
	return count
}

// Missing is the first offset of [start, end) that nobody in the group was ever given, and how many there
// are. It is none where records may have been archived before anybody heard of them.
func (c *ShareChecker) Missing(key OffsetKey, start, end int64) (first, count int64) {
	p := c.of(key)
	if count = end - start - p.given.covered(start, end); count <= 0 || p.given.overflow || p.lost >= c.groups[key.Group].Limit {
		return 0, 0
	}
	first = start
	for _, x := range p.given.list {
		if x.from <= first {
			first = max(first, x.to)
		}
	}
	return first, count
}

// Handed says that an application was given the records of [from, to), and returns how many of them no
// application of the group had been given before.
func (c *ShareChecker) Handed(key OffsetKey, from, to int64) (fresh int64) {
	fresh = c.of(key).handed.add(from, to)
	c.progress += fresh
	return fresh
}

// HandedIn counts the records of [from, to) that an application of the group has received.
func (c *ShareChecker) HandedIn(key OffsetKey, from, to int64) int64 {
	return c.of(key).handed.covered(from, to)
}

// Progress rises with every record that is handed out for the first time or done with.
func (c *ShareChecker) Progress() int64 { return c.progress }

// First is the lowest offset that anybody in the group was given; -1 without one.
func (c *ShareChecker) First(key OffsetKey) int64 {
	if p := c.of(key); len(p.given.list) > 0 {
		return p.given.list[0].from
	}
	return -1
}

// Finish returns the findings, and why not everything could be decided.
func (c *ShareChecker) Finish() (findings Findings, inconclusive []string) {
	for _, x := range c.excesses {
		c.findings.add(x.finding)
	}
	c.excesses = nil
	for _, p := range c.parts {
		c.overflow = c.overflow || p.given.overflow || p.handed.overflow || p.done.overflow
	}
	if c.overflow {
		inconclusive = append(inconclusive, "too many scattered records in share groups for the checker to track")
	}
	return c.findings, inconclusive
}

// doneSince counts the records of [first, last] of which that was confirmed after an instant.
func (p *sharePartition) doneSince(first, last, at int64) (count int64) {
	for i := len(p.late) - 1; i >= 0 && p.late[i].at >= at; i-- {
		count += max(0, min(last, p.late[i].last)-max(first, p.late[i].first)+1)
	}
	return count
}

// cut takes what is known of open records out, divided at both ends.
func (p *sharePartition) cut(first, last int64) (out []shareRun) {
	from, _ := slices.BinarySearchFunc(p.open, first, func(r shareRun, at int64) int { return compareOffsets(r.Last, at) })
	to := from
	var rest []shareRun
	for ; to < len(p.open) && p.open[to].First <= last; to++ {
		r := p.open[to]
		if r.First < first {
			before := r
			before.Last, r.First = first-1, first
			rest = append(rest, before)
		}
		if r.Last > last {
			behind := r
			behind.First, r.Last = last+1, last
			rest = append(rest, behind)
		}
		out = append(out, r)
	}
	if to > from {
		p.open = slices.Replace(p.open, from, to, rest...)
	}
	return out
}

// insert puts a run into the place that cut has made.
func (p *sharePartition) insert(r shareRun) {
	at, _ := slices.BinarySearchFunc(p.open, r.First, func(o shareRun, first int64) int { return compareOffsets(o.First, first) })
	p.open = slices.Insert(p.open, at, r)
}

func compareOffsets(a, b int64) int { return int(min(max(a-b, -1), 1)) }
