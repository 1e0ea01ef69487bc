// Package journal records what the clients of a real run observe, in one order, and feeds it to the history once the
// run is over. Only then is it known which records a leader election has lost, and the checkers must be told of a
// truncation before they see what replaces it. It knows no client library, and is safe for concurrent use.
package journal

import (
	"fmt"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/system/wait"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// CleanerPass is how much longer than in the simulation one pass of a log cleaner may take on a shared machine.
const CleanerPass = 10 * time.Second

// Journal is everything that the clients of one real run have observed.
type Journal struct {
	scenario  *plan.Cluster
	clock     scenarioClock
	guest     bool // the user's program runs, so not every record is the workload's
	neighbors []*Journal

	mu           sync.Mutex
	guestWriters map[guestWriter]bool
	tape         *tape
	final        *finalLogs
	progress     progress
	readers      []*Reader // by number
	terms        terms
	ends         map[lin.Partition]int64 // as last listed after the load
	sessions     uint64                  // of share groups so far
	unaffected   map[*plan.Event]time.Duration
}

// Options are what a journal needs besides its scenario.
type Options struct {
	Dir   string // for a temporary file
	Guest bool   // the user's program writes to the cluster too
	// Tasks has the run's clock. It is nil in real time.
	Tasks *wait.Scheduler
}

// New returns an empty journal, which the caller must close.
func New(s *plan.Cluster, o Options) (*Journal, error) {
	tape, err := newTape(o.Dir)
	if err != nil {
		return nil, fmt.Errorf("create a file for what the clients observe: %w", err)
	}
	j := &Journal{scenario: s, guest: o.Guest, tape: tape, final: newFinalLogs(), progress: newProgress(), terms: terms{}}
	j.guestWriters, j.unaffected = map[guestWriter]bool{}, map[*plan.Event]time.Duration{}
	j.clock.tasks = o.Tasks
	j.Start(o.Tasks.Now())
	j.addMembers()
	return j, nil
}

// HasGuest reports whether records may be those of the user's program.
func (j *Journal) HasGuest() bool { return j.guest }

// Close releases the temporary files.
func (j *Journal) Close() {
	j.tape.close()
	_ = j.final.file.Close() // nothing in it is needed any more
}

// write adds an observation of a record.
func (j *Journal) write(e *entry) {
	j.mu.Lock()
	defer j.mu.Unlock()
	e.At = j.Now()
	j.tape.write(e)
	j.final.observe(e, e.Kind.isRead() && j.readers[e.Reader].final)
	j.progress.observe(e)
}

// later adds an observation of a kind that is rare enough to stay in memory.
func (j *Journal) later(feed func(*replay)) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.tape.writeCall(j.Now(), feed)
}

// CallFailed counts an error that a client has shown its application, other than that of a record.
func (j *Journal) CallFailed(what string, err error) {
	j.write(&entry{Kind: callFailed, Text: what + ": " + err.Error()})
}

// Rebalanced records that a member has received its partitions in a generation of its group.
func (j *Journal) Rebalanced(group string, generation int32) {
	j.later(func(r *replay) { r.Rebalanced(r.Group(group), generation) })
}

// FaultBegins opens the window of an event, and returns what closes it.
func (j *Journal) FaultBegins(e *plan.Event) (ends func()) {
	journals := append([]*Journal{j}, j.neighbors...)
	windows := make([]*history.Window, len(journals))
	for i, one := range journals {
		one.later(func(r *replay) {
			windows[i] = r.Faults.Begin(e, r.Now())
			windows[i].Delay = one.delay(e, r.Now().Sub(history.Origin))
		})
	}
	return func() {
		for i, one := range journals {
			one.later(func(r *replay) { windows[i].To = min(windows[i].To, r.Now()) })
		}
	}
}

// NoteUnaffected records that an event which has begun had no effect until some time.
func (j *Journal) NoteUnaffected(e *plan.Event, until time.Time) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.unaffected[e] = until.Sub(j.Origin())
}

// Delay is how long an event that began at some time is known to have had no effect.
func (j *Journal) Delay(e *plan.Event, began time.Duration) time.Duration {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.delay(e, began)
}

func (j *Journal) delay(e *plan.Event, began time.Duration) time.Duration {
	if until, isKnown := j.unaffected[e]; isKnown {
		return max(0, until-began)
	}
	return 0
}

// ShareFaults writes the windows of events to the journal of another run on the same cluster too. It comes before the first event.
func (j *Journal) ShareFaults(neighbor *Journal) { j.neighbors = append(j.neighbors, neighbor) }

// OffsetReset records that an operator is about to commit an offset for a group.
func (j *Journal) OffsetReset(group string, p lin.Partition, offset int64) {
	j.mu.Lock()
	j.progress.reset[GroupPartition{group, p}] = offset
	j.mu.Unlock()
	j.later(func(r *replay) {
		if g := r.Group(group); g != nil && r.knows(p) {
			r.OperatorMoved(g, p, offset)
		}
	})
}

// LeaderElected records that a partition has a new leader. Its topic is -1 if it is none of the scenario's.
func (j *Journal) LeaderElected(p lin.Partition) {
	j.later(func(r *replay) {
		r.Count(&r.Cluster.LeaderElections)
		r.truncate(p)
	})
}

// UnderReplicated records how many partitions have a replica out of sync from now on.
func (j *Journal) UnderReplicated(partitions int) {
	j.later(func(r *replay) {
		r.health.UnderReplicated = partitions
		r.Cluster.UnderReplicated.Set(partitions > 0, r.Now(), r.Faults)
	})
}
