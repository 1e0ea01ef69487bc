package group

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/assignor"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/streams"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// Goal: whatever members of a streams group, topics, time and failing coordinators do,
//   - no task is active with two members, and no process has one twice, as members understand the answers that
//     they got, but for those that were put out for their silence and have not heard of it;
//   - once all is well and members send heartbeats, each task is active, and on standby in another process;
//   - what a coordinator knows is what its successor reads;
//   - every request is answered, and nothing is left when everybody has gone.
//
// Method: members that follow KIP-1071 as Java's do, with random whims, on a log that holds back, refuses and
// loses what is not committed.
func TestRandomStreams(t *testing.T) {
	testtier.QuickChecks(t, 25)
	for range testtier.Pick(t, 1, 2) {
		rapid.Check(t, func(rt *rapid.T) {
			l := newWorkers(rt)
			for range rapid.IntRange(20, 150).Draw(rt, "steps") {
				l.step()
				l.oneWorker()
			}
			l.Heal()
			l.becomeQuiet()
			l.compareWithSuccessor(rt)
			l.everythingIsDone()
			l.silence(rt)
		})
	}
}

type workers struct {
	*world
	t       *rapid.T
	members []*worker
	waiting map[conn.RequestID]*worker
	ids     int
	orders  int // partitions
}

// worker is a thread of an application.
type worker struct {
	instance      *string
	process, id   string
	epoch         int32
	target, owned []streams.Task // what it was told to have, and what it works on
	busy, gone    bool
}

func newWorkers(t *rapid.T) *workers {
	l := &workers{world: newWorld(), t: t, waiting: make(map[conn.RequestID]*worker), orders: 3}
	l.Answered = l.answer
	l.cfg.StreamsGroups.StandbyReplicas = 1
	l.cfg.StreamsGroups.InitialRebalanceDelayMillis = rapid.SampledFrom([]int64{0, 3000}).Draw(t, "delay")
	l.cfg.StreamsGroups.AssignmentIntervalMillis = rapid.SampledFrom([]int64{0, 1000}).Draw(t, "assignment interval")
	l.start()
	l.changeTopics()
	for i := range 4 {
		m := &worker{process: fmt.Sprintf("p%d", i%3)}
		if rapid.Bool().Draw(t, "static") {
			name := fmt.Sprintf("i%d", i)
			m.instance = &name
		}
		l.restart(m)
		l.members = append(l.members, m)
	}
	return l
}

func (l *workers) restart(m *worker) {
	l.ids++
	m.id, m.epoch, m.gone = fmt.Sprintf("n%d", l.ids), 0, false
	m.target, m.owned = nil, nil
}

func (l *workers) changeTopics() {
	l.apply(image(fmt.Sprintf("orders:%d", l.orders), fmt.Sprintf("counts:%d", l.orders)))
}

func (l *workers) step() {
	switch op := rapid.IntRange(0, 40).Draw(l.t, "op"); {
	case op < happenings:
		l.happen(l.t, op)
	case op == 14:
		l.orders++
		l.changeTopics()
	default:
		l.act(rapid.SampledFrom(l.members).Draw(l.t, "member"))
	}
}

// act lets a member do what comes next, or something else.
func (l *workers) act(m *worker) {
	switch whim := rapid.IntRange(0, 19).Draw(l.t, "whim"); {
	case whim == 0:
		l.giveUp(m)
		l.restart(m) // without a word
	case whim < 3 && m.busy:
		l.giveUp(m)
	case m.busy:
	case whim == 3 && m.epoch > 0:
		r := kmsg.NewPtrStreamsGroupHeartbeatRequest()
		if r.MemberEpoch = modern.LeaveEpoch; m.instance != nil {
			r.MemberEpoch = rapid.SampledFrom([]int32{modern.LeaveEpoch, modern.LeaveStaticEpoch}).Draw(l.t, "leave")
		}
		m.target, m.owned, m.gone = nil, nil, true
		l.ask(m, r)
	case whim < 9:
		m.owned = slices.Clone(m.target) // it has given back, and begins to work
	default:
		l.beat(m)
	}
}

func (l *workers) giveUp(m *worker) {
	m.busy = false
	maps.DeleteFunc(l.waiting, func(_ conn.RequestID, other *worker) bool { return other == m })
}

func (l *workers) ask(m *worker, r *kmsg.StreamsGroupHeartbeatRequest) {
	r.SetVersion(1)
	r.Group, r.MemberID, r.InstanceID = "g", m.id, m.instance
	m.busy = true
	l.waiting[l.LastID+1] = m
	l.send("c", r)
}

func (l *workers) beat(m *worker) {
	if m.gone {
		l.restart(m)
	}
	r := kmsg.NewPtrStreamsGroupHeartbeatRequest()
	if r.MemberEpoch = m.epoch; m.epoch == 0 {
		m.owned = nil
		r.RebalanceTimeoutMillis, r.ProcessID = 60_000, &m.process
		r.Topology = &kmsg.StreamsGroupHeartbeatRequestTopology{Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{subtopologyOf([]string{"0", "orders", "", "", "counts"})}}
	}
	has := streams.Describe(m.owned, streams.Plain)
	r.ActiveTasks, r.StandbyTasks, r.WarmupTasks = has.ActiveTasks, has.StandbyTasks, has.WarmupTasks
	l.ask(m, r)
}

// answer lets the member follow a response; one that it does not wait for any more it does not hear.
func (l *workers) answer(id conn.RequestID, _ kmsg.Request, resp kmsg.Response) {
	m := l.waiting[id]
	delete(l.waiting, id)
	if m == nil {
		return
	}
	m.busy = false
	r := resp.(*kmsg.StreamsGroupHeartbeatResponse)
	switch {
	case r.ErrorCode == errcode.UnknownMemberID, r.ErrorCode == kerr.FencedMemberEpoch.Code, r.ErrorCode == errcode.GroupIDNotFound:
		m.epoch, m.target, m.owned = 0, nil, nil
	case r.ErrorCode == errcode.FencedInstanceID, r.ErrorCode == kerr.UnreleasedInstanceID.Code:
		l.restart(m)
	case r.ErrorCode != errcode.None, m.gone:
	default:
		if m.epoch = r.MemberEpoch; r.ActiveTasks == nil {
			return
		}
		m.target = nil
		for role, list := range [...][]kmsg.TaskIDs{r.ActiveTasks, r.StandbyTasks, r.WarmupTasks} {
			for _, t := range list {
				for _, p := range t.Partitions {
					m.target = append(m.target, streams.Task{Role: streams.Role(role), Task: assignor.Task{Subtopology: t.SubtopologyID, Partition: p}})
				}
			}
		}
	}
}

// oneWorker looks for a task on which two members work, or whose state two threads of a process have.
func (l *workers) oneWorker() {
	s := l.m.shards[0]
	if s == nil {
		return
	}
	active, states := make(map[assignor.Task]string), make(map[string]string)
	for _, m := range l.members {
		if s.store.streams("g").Member(m.id) == nil {
			continue // put out, and it will hear of it
		}
		for _, t := range m.owned {
			if other := active[t.Task]; t.Role == streams.Active && other != "" {
				l.t.Fatalf("%s and %s work on %v", other, m.id, t)
			} else if t.Role == streams.Active {
				active[t.Task] = m.id
			}
			state := fmt.Sprint(m.process, t.Task)
			if other := states[state]; other != "" {
				l.t.Fatalf("%s and %s of one process have the state of %v", other, m.id, t)
			}
			states[state] = m.id
		}
	}
}

// becomeQuiet lets all members send heartbeats until what was left behind is forgotten.
func (l *workers) becomeQuiet() {
	for range 30 {
		for _, m := range l.members {
			if !m.busy {
				m.owned = slices.Clone(m.target)
				l.beat(m)
			}
		}
		l.oneWorker()
		l.Advance(3 * time.Second)
	}
}

func (l *workers) everythingIsDone() {
	if v, _ := l.m.Group("g"); v.State != Stable.String() || len(v.Members) != len(l.members) {
		l.t.Fatalf("the group is %s, with %d members", v.State, len(v.Members))
	}
	for i := range l.orders {
		for _, role := range []streams.Role{streams.Active, streams.Standby} {
			t := streams.Task{Role: role, Task: assignor.Task{Subtopology: "0", Partition: int32(i)}}
			if !slices.ContainsFunc(l.members, func(m *worker) bool { return slices.Contains(m.owned, t) }) {
				l.t.Fatalf("nobody has %v", t)
			}
		}
	}
}
