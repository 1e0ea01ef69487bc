package assignor

import (
	"cmp"
	"slices"
)

// Task is what streams groups (KIP-1071) assign: the same partition of all topics that a subtopology
// reads.
type Task struct {
	Subtopology string
	Partition   int32
}

// Compare orders tasks by their subtopologies.
func (t Task) Compare(o Task) int {
	return cmp.Or(cmp.Compare(t.Subtopology, o.Subtopology), cmp.Compare(t.Partition, o.Partition))
}

// Subtopology is a part of an application that has tasks of its own.
type Subtopology struct {
	ID       string
	Tasks    int32
	Stateful bool // so that others can keep copies of its tasks' states
}

// StreamsMember is a member of a streams group, which is a thread, as its assignor sees it.
type StreamsMember struct {
	Process         string         // to which the thread belongs
	Active, Standby []Task         // that it has
	Offsets         map[Task]int64 // how far it has read the states of tasks, as far as it has told
}

// StreamsAssignment is what a member shall have, sorted.
type StreamsAssignment struct{ Active, Standby []Task }

// Sticky is the assignor of streams groups: each task is active with one member, preferably with who has
// it already or has its state, and a stateful one on standby in as many other processes. All
// processes have about as much to do for each of their threads.
func Sticky(members []StreamsMember, subtopologies []Subtopology, standbys int) []StreamsAssignment {
	s := newSticky(members)
	var active, stateful []Task
	for _, t := range subtopologies {
		for i := range t.Tasks {
			active = append(active, Task{t.ID, i})
		}
		if t.Stateful {
			stateful = append(stateful, active[len(active)-int(t.Tasks):]...)
		}
	}
	s.actives, s.all = newQuota(len(active), len(members)), newQuota(len(active)+standbys*len(stateful), len(members))
	s.assignActive(active)
	if standbys > 0 {
		s.assignStandby(stateful, standbys)
	}
	for i := range s.out {
		slices.SortFunc(s.out[i].Active, Task.Compare)
		slices.SortFunc(s.out[i].Standby, Task.Compare)
	}
	return s.out
}

// quota is how many tasks each member may have that is given back what it had. It is corrected whenever
// one has its share.
type quota struct{ tasks, members, each int }

func newQuota(tasks, members int) quota {
	q := quota{tasks: tasks, members: members}
	if members > 0 {
		q.each = (tasks + members - 1) / members
	}
	return q
}

func (q *quota) reached(n int) {
	if n == q.each {
		*q = newQuota(q.tasks-n, q.members-1)
	}
}

// sticky is an assignment in the making. Members and processes are indexes in it.
type sticky struct {
	out          []StreamsAssignment
	processOf    []int
	processes    []*process // in the order of their first members
	actives, all quota
	active       map[Task]int         // who had it
	replicas     map[Task][]candidate // who had its state, the best first
}

type process struct {
	members []int
	tasks   int
	has     map[Task]bool
}

// less compares how much there is to do for each thread.
func (p *process) less(o *process) bool { return p.tasks*len(o.members) < o.tasks*len(p.members) }

type candidate struct {
	member  int
	standby bool // it has the task on standby, and not only some of its state
	offset  int64
}

func newSticky(members []StreamsMember) *sticky {
	s := &sticky{out: make([]StreamsAssignment, len(members)), active: make(map[Task]int), replicas: make(map[Task][]candidate)}
	names := make(map[string]int)
	for i := range members {
		m := &members[i]
		at, known := names[m.Process]
		if !known {
			at = len(s.processes)
			names[m.Process] = at
			s.processes = append(s.processes, &process{has: make(map[Task]bool)})
		}
		s.processOf, s.processes[at].members = append(s.processOf, at), append(s.processes[at].members, i)
		for _, t := range m.Active {
			s.active[t] = i
		}
		for _, t := range m.Standby {
			s.replicas[t] = append(s.replicas[t], candidate{i, true, m.Offsets[t]})
		}
		for t, offset := range m.Offsets { //lint:maporder each goes to a task of its own
			if !slices.Contains(m.Standby, t) {
				s.replicas[t] = append(s.replicas[t], candidate{i, false, offset})
			}
		}
	}
	for _, list := range s.replicas { //lint:maporder each is sorted for itself
		slices.SortStableFunc(list, func(a, b candidate) int {
			switch {
			case a.standby == b.standby:
				return cmp.Compare(b.offset, a.offset)
			case a.standby:
				return -1
			}
			return 1
		})
	}
	return s
}

func (s *sticky) load(member int) int { return len(s.out[member].Active) + len(s.out[member].Standby) }

func (s *sticky) process(member int) *process { return s.processes[s.processOf[member]] }

func (s *sticky) give(member int, t Task, to *[]Task) {
	p := s.process(member)
	*to = append(*to, t)
	p.has[t] = true
	p.tasks++
	s.all.reached(s.load(member))
}

func (s *sticky) giveActive(member int, t Task) {
	s.give(member, t, &s.out[member].Active)
	s.actives.reached(s.load(member))
}

// assignActive first returns tasks to who had them, then gives others to who has their states, and what
// is left to whoever has the least to do.
func (s *sticky) assignActive(tasks []Task) {
	rest := slices.Clone(tasks)
	slices.SortFunc(rest, Task.compareAcross)
	rest = slices.DeleteFunc(rest, func(t Task) bool {
		m, ok := s.active[t]
		if ok = ok && s.load(m) < s.actives.each; ok {
			s.giveActive(m, t)
		}
		return ok
	})
	rest = slices.DeleteFunc(rest, func(t Task) bool {
		m := s.leastLoaded(s.replicas[t], func(*process) bool { return true })
		ok := m >= 0 && s.load(m) < s.actives.each
		if ok {
			s.giveActive(m, t)
		}
		return ok
	})
	slices.SortFunc(rest, Task.Compare)
	for _, t := range rest {
		s.giveActive(s.idlest(func(*process) bool { return true }), t)
	}
}

// assignStandby does the same for copies of states, of which a process has one at most.
func (s *sticky) assignStandby(tasks []Task, standbys int) {
	slices.SortFunc(tasks, func(a, b Task) int { return b.compareAcross(a) })
	missing := make(map[Task]int)
	for _, t := range tasks {
		for missing[t] = standbys; missing[t] > 0; missing[t]-- {
			m, ok := s.active[t]
			if !ok || s.process(m).has[t] || s.load(m) >= s.all.each {
				m = s.leastLoaded(s.replicas[t], func(p *process) bool { return !p.has[t] })
			}
			if m < 0 || s.load(m) >= s.all.each {
				break
			}
			s.give(m, t, &s.out[m].Standby)
		}
	}
	slices.SortFunc(tasks, func(a, b Task) int { return b.Compare(a) })
	for _, t := range tasks {
		for range missing[t] {
			m := s.idlest(func(p *process) bool { return !p.has[t] })
			if m < 0 {
				break // there are not so many processes
			}
			s.give(m, t, &s.out[m].Standby)
		}
	}
}

// compareAcross orders tasks by their partitions, so that members get some of each subtopology.
func (t Task) compareAcross(o Task) int {
	return cmp.Or(cmp.Compare(t.Partition, o.Partition), cmp.Compare(t.Subtopology, o.Subtopology))
}

// leastLoaded chooses among candidates, of whom the first is preferred; -1 if there is none.
func (s *sticky) leastLoaded(list []candidate, may func(*process) bool) int {
	best := -1
	for _, c := range list {
		p := s.process(c.member)
		if may(p) && (best < 0 || p.less(s.process(best)) && s.load(c.member) < s.load(best)) {
			best = c.member
		}
	}
	return best
}

// idlest returns the member with the fewest tasks of the process with the least to do; -1 if there is none.
func (s *sticky) idlest(may func(*process) bool) int {
	var best *process
	for _, p := range s.processes {
		if may(p) && (best == nil || p.less(best)) {
			best = p
		}
	}
	if best == nil {
		return -1
	}
	return slices.MinFunc(best.members, func(a, b int) int { return cmp.Compare(s.load(a), s.load(b)) })
}
