package deployment

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Access is how simrun reaches a deployment and its operator.
type Access struct {
	// Login has the client's options for TLS and SASL.
	Login      []kgo.Opt
	JournalDir string
	// Say shows progress.
	Say func(text string)
	// Person does what has no command. It is nil without a terminal.
	Person Person
}

// fault is one command that has hit some nodes, or may have.
type fault struct {
	Verb  verb   `json:"verb"`
	Zone  string `json:"zone,omitempty"` // the rack, if the nodes are a whole zone
	Nodes []Node `json:"nodes"`
	// IsUndone is set once the command that heals the fault has succeeded.
	IsUndone bool `json:"is_undone"`

	// isVoid is set for a pause whose process has been killed since.
	isVoid bool
	// silent are those of Nodes that another fault has already taken out of service.
	silent []Node
}

func (f *fault) hits(id int32) bool {
	return slices.ContainsFunc(f.Nodes, func(n Node) bool { return n.ID == id })
}

func (f *fault) target() string {
	if f.Zone != "" {
		return "the zone " + f.Zone + " with " + listNodes(f.Nodes)
	}
	return listNodes(f.Nodes)
}

// session changes a cluster, and keeps the journal of those changes.
type session struct {
	Access
	file     *journalFile
	observer *observer
	admin    *kgo.Client
	// loadTopics belong to the user's load test. The guards do not protect them, and the healing does not delete them.
	loadTopics []string

	mu sync.Mutex
	journal
}

// newSession takes the lock over.
func newSession(a Access, file *journalFile, j journal) (s *session, err error) {
	s = &session{Access: a, file: file, journal: j}
	if s.admin, err = newClient(a.Login, j.Cluster.addresses()); err != nil {
		file.unlock()
		return nil, err
	}
	if s.observer, err = startObserver(j.Cluster, a.Login); err != nil {
		s.admin.Close()
		file.unlock()
		return nil, err
	}
	return s, nil
}

// Close ends the session, and heals nothing.
func (s *session) Close() {
	s.observer.close()
	s.admin.Close()
	s.file.unlock()
}

// update changes the journal and writes it.
func (s *session) update(change func()) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
	return s.file.save(&s.journal)
}

// add records a fault that is about to be injected.
func (s *session) add(f *fault) error {
	return s.update(func() {
		for _, earlier := range s.Faults {
			isKilled := slices.ContainsFunc(earlier.Nodes, func(n Node) bool { return f.hits(n.ID) })
			earlier.isVoid = earlier.isVoid || earlier.Verb == pause && f.Verb.endsProcess() && isKilled
		}
		s.Faults = append(s.Faults, f)
	})
}

// isUnder reports whether a node has a fault of some verbs that has not been undone.
func (s *session) isUnder(id int32, verbs ...verb) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(s.Faults, func(f *fault) bool {
		return !f.IsUndone && !f.isVoid && f.hits(id) && slices.Contains(verbs, f.Verb)
	})
}

func (s *session) isVoid(f *fault) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return f.isVoid
}

func (s *session) hasFault(id int32) bool { return s.isUnder(id, kill, stop, pause, isolate) }

func (s *session) healthyBrokers() []int32 {
	return slices.DeleteFunc(s.observer.servingBrokers(), s.hasFault)
}

// undo runs the command that heals a fault, or asks the person to. Whether the nodes serve again is checked at the end.
func (s *session) undo(f *fault) error {
	var err error
	switch v := f.Verb.undo(); {
	case s.Commands.has(v, f.Zone != ""):
		err = s.Commands.run(v, f)
	case s.Person != nil:
		s.Person.Tell(fmt.Sprintf("Now %s %s.", v, f.target()))
	default:
		err = errors.New("there is no command to " + string(v) + " " + f.target())
	}
	if err != nil && !s.isVoid(f) {
		return err
	}
	_ = s.update(func() { f.IsUndone = true }) // an outdated journal only makes the next call repeat the command
	return nil
}

// await polls until nothing is missing or the time is up, and returns what is missing. It ignores interruptions, because it heals.
func (s *session) await(limit time.Duration, missing func() error) error {
	const sayEvery = 10 * time.Second
	began := time.Now()
	for said := began; ; time.Sleep(probeEvery) {
		err := missing()
		if err == nil || time.Since(began) > limit {
			return err
		}
		if time.Since(said) > sayEvery {
			said = time.Now()
			s.Say("waiting: " + err.Error())
		}
	}
}

// awaitNodes waits until some nodes are in service.
func (s *session) awaitNodes(nodes []Node, limit time.Duration) error {
	since := time.Now()
	return s.await(limit, func() error {
		if missing := s.observer.notServing(nodes, since); len(missing) > 0 {
			return fmt.Errorf("not in service: %s; %s", listNodes(missing), s.observer.whyNotServing(missing[0]))
		}
		return nil
	})
}
