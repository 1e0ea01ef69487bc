// Package persister has share coordinators keep, tell and forget the state of
// share-partitions (KIP-932). It finds the coordinator of each by the metadata, also when that
// is this very broker, joins what waits for the same one into one request, and tries again what
// fails for a reason that passes.
//
// It never looks at what it carries, and keeps nothing that has been decided.
package persister

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

// Kind is that of a persister's tokens and timers. Its owner has others for its own.
const Kind uint8 = 255

const (
	// patience is for how long a call is tried again: Kafka's five attempts with 2, 4, 8 and
	// 16 s between them.
	patience = 30 * time.Second
	// firstBackoff doubles with each attempt up to maxBackoff. Kafka begins with 2 s, for which a
	// share-partition would stand still whenever its coordinator has just been elected.
	firstBackoff = 100 * time.Millisecond
	maxBackoff   = 2 * time.Second
	// callsMax and batchesMax bound the share-partitions of one request, and their batches but for
	// those of the last one: brokers read no longer ones, see wire.StructureBytesMin.
	callsMax   = 1000
	batchesMax = 50_000
)

// Batch is the state of a run of offsets.
type Batch struct {
	First, Last   int64
	State         int8 // as on the wire: 0 available, 2 acknowledged, 3 archiving, 4 archived
	DeliveryCount int16
}

// State is what a coordinator keeps of a share-partition.
type State struct {
	StateEpoch            int32 // of its initialisation
	LeaderEpoch           int32 // of the partition's leader
	StartOffset           int64 // -1: not known, or not to be changed
	DeliveryCompleteCount int32 // offsets from StartOffset on that nobody is given any more, -1: not known
	Batches               []Batch
}

// Result is how a call has ended. State is set by Read and, without its batches, by ReadSummary.
type Result struct {
	Token     edge.Token
	ErrorCode int16
	Message   string // why, in the coordinator's words if it has any
	State     State
}

// call is one that has not been decided.
type call struct {
	api     int16
	key     Key
	state   State // what the request says
	token   edge.Token
	until   clock.Instant // it is not tried again after
	backoff time.Duration
	due     clock.Instant // of the next attempt, while it waits for one
}

// request is under way to a coordinator.
type request struct {
	serial uint64
	to     int32
	api    int16
	group  string
	calls  []*call
	next   []*call // go together in the next one
}

// Persister is how one component of a broker reaches the share coordinators.
type Persister struct {
	owner    uint8
	sender   caller.Sender
	image    *meta.Image
	serial   uint64
	requests []*request
	waiting  []*call // for their next attempt
	// behind are calls by their share-partition, which wait until the one before them is decided:
	// a write that is sent again must not undo a later one.
	behind    map[Key][]*call
	findAgain clock.Instant // no FindCoordinator before
	results   []Result
}

// New returns the persister of a component. owner is that component's in step, which hands on
// every image (Apply), its replies and its timers; those that are the persister's have Kind.
func New(owner uint8, sender caller.Sender) *Persister {
	return &Persister{owner: owner, sender: sender, image: meta.Empty(), behind: make(map[Key][]*call)}
}

// Initialize gives a share-partition its first state, or a new one with a higher state epoch.
func (p *Persister) Initialize(c *step.Context, k Key, stateEpoch int32, startOffset int64, token edge.Token) {
	p.do(c, &call{api: apiInitialize, key: k, state: State{StateEpoch: stateEpoch, StartOffset: startOffset}, token: token})
}

// Read asks for the state. Whoever leads the partition with an older epoch writes no more.
func (p *Persister) Read(c *step.Context, k Key, leaderEpoch int32, token edge.Token) {
	p.do(c, &call{api: apiRead, key: k, state: State{LeaderEpoch: leaderEpoch}, token: token})
}

// Write says what has become of records, as far as it has changed. Of each offset the coordinator
// believes what tells of more deliveries, or else of the greater state; it forgets those below the
// start offset.
func (p *Persister) Write(c *step.Context, k Key, s State, token edge.Token) {
	p.do(c, &call{api: apiWrite, key: k, state: s, token: token})
}

// Delete has the state forgotten. There may be none.
func (p *Persister) Delete(c *step.Context, k Key, token edge.Token) {
	p.do(c, &call{api: apiDelete, key: k, token: token})
}

// ReadSummary asks for the state without its batches.
func (p *Persister) ReadSummary(c *step.Context, k Key, leaderEpoch int32, token edge.Token) {
	p.do(c, &call{api: apiReadSummary, key: k, state: State{LeaderEpoch: leaderEpoch}, token: token})
}

// Take appends what has been decided since it was last asked. Each call ends with one result;
// there are new ones after Reply, Timer and Apply only.
func (p *Persister) Take(dst []Result) []Result {
	dst = append(dst, p.results...)
	clear(p.results)
	p.results = p.results[:0]
	return dst
}

func (p *Persister) do(c *step.Context, x *call) {
	x.until, x.backoff = c.Now.Add(patience), firstBackoff
	if behind, busy := p.behind[x.key]; busy {
		p.behind[x.key] = append(behind, x)
		return
	}
	p.behind[x.key] = nil
	p.send(c, x)
}

// send puts a call into a request to its coordinator, or into the one after that under way.
func (p *Persister) send(c *step.Context, x *call) {
	if c.Now > x.until { // those before it have taken too long, or its coordinator
		p.decide(c, x, Result{ErrorCode: errcode.RequestTimedOut, Message: "the share coordinator did not respond in time"})
		return
	}
	to := x.key.Coordinator(p.image)
	if to == meta.NoLeader {
		p.find(c, x.key)
		p.tryAgain(c, x, errcode.CoordinatorNotAvailable, "the share-partition has no coordinator")
		return
	}
	i := slices.IndexFunc(p.requests, func(r *request) bool { return r.to == to && r.api == x.api && r.group == x.key.Group })
	if i >= 0 {
		p.requests[i].next = append(p.requests[i].next, x)
		return
	}
	r := &request{to: to, api: x.api, group: x.key.Group, next: []*call{x}}
	p.requests = append(p.requests, r)
	p.transmit(c, r)
}

func (p *Persister) transmit(c *step.Context, r *request) {
	n := 0
	for batches := 0; n < min(len(r.next), callsMax) && batches < batchesMax; n++ {
		batches += len(r.next[n].state.Batches)
	}
	r.calls, r.next = r.next[:n:n], r.next[n:]
	p.serial++
	r.serial = p.serial
	p.sender.Send(c, caller.EncodeCall(r.to, caller.ChannelShareState, p.encode(r), edge.Token{Owner: p.owner, Kind: Kind, B: r.serial}))
}

// Reply takes the answer of a coordinator; false if it is not for a persister.
func (p *Persister) Reply(c *step.Context, reply *caller.Reply) bool {
	if reply.Token.Kind != Kind {
		return false
	}
	i := slices.IndexFunc(p.requests, func(r *request) bool { return r.serial == reply.Token.B })
	if i < 0 {
		return true // of find
	}
	r := p.requests[i]
	calls := r.calls
	r.calls = nil
	if len(r.next) > 0 {
		p.transmit(c, r)
	} else {
		p.requests = slices.Delete(p.requests, i, i+1)
	}
	answers := decode(reply, r.api)
	for _, x := range calls {
		a, ok := answers[partition{x.key.Topic, x.key.Partition}]
		switch {
		case !ok && reply.Status == caller.TimedOut:
			a = Result{ErrorCode: errcode.RequestTimedOut, Message: "the coordinator does not respond"}
		case !ok && reply.Status != caller.OK:
			a = Result{ErrorCode: errcode.NetworkException, Message: "the coordinator cannot be reached"}
		case !ok:
			a = Result{ErrorCode: errcode.UnknownServerError, Message: "the coordinator's response lacks the share-partition"}
		}
		if differsAtEachStart(a.ErrorCode) {
			p.tryAgain(c, x, a.ErrorCode, a.Message)
		} else {
			p.decide(c, x, a)
		}
	}
	return true
}

// tryAgain has a call wait for its next attempt, or ends it.
func (p *Persister) tryAgain(c *step.Context, x *call, code int16, message string) {
	x.due = c.Now.Add(x.backoff)
	x.backoff = min(2*x.backoff, maxBackoff)
	if x.due > x.until {
		p.decide(c, x, Result{ErrorCode: code, Message: message})
		return
	}
	p.waiting = append(p.waiting, x)
	p.arm(c, x.due)
}

func (p *Persister) arm(c *step.Context, due clock.Instant) {
	id := timer.ID{Owner: p.owner, Kind: Kind}
	if at, set := c.Timers.Pending(id); !set || due < at {
		c.Timers.Set(id, due)
	}
}

// decide ends a call and begins with the next one of its share-partition.
func (p *Persister) decide(c *step.Context, x *call, r Result) {
	r.Token = x.token
	p.results = append(p.results, r)
	behind := p.behind[x.key]
	if len(behind) == 0 {
		delete(p.behind, x.key)
		return
	}
	p.behind[x.key] = behind[1:]
	p.send(c, behind[0])
}

// Timer tries again what is due; false if the timer is not a persister's.
func (p *Persister) Timer(c *step.Context, id timer.ID) bool {
	if id.Kind != Kind {
		return false
	}
	waiting := p.waiting
	p.waiting = nil
	for _, x := range waiting {
		if x.due <= c.Now {
			p.send(c, x)
		} else {
			p.waiting = append(p.waiting, x)
			p.arm(c, x.due)
		}
	}
	return true
}

// Apply takes up newer metadata. If coordinators have moved, calls follow them at once: one that
// has lost its power would not answer before request.timeout.ms is over. To be asked twice does
// no harm.
func (p *Persister) Apply(c *step.Context, image *meta.Image) {
	old := p.image.Topic(meta.ShareStateTopic)
	p.image = image
	if image.Topic(meta.ShareStateTopic) == old {
		return
	}
	again := p.waiting
	p.waiting = nil
	for _, r := range p.requests {
		moved := func(x *call) bool {
			if x.key.Coordinator(image) == r.to {
				return false
			}
			again = append(again, x)
			return true
		}
		r.calls, r.next = slices.DeleteFunc(r.calls, moved), slices.DeleteFunc(r.next, moved)
	}
	for _, x := range again {
		p.send(c, x)
	}
}
