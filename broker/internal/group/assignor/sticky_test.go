package assignor

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// Goal: whatever becomes of an application, each task is active with one member, and its state with as many
// other processes as it shall be or as there are; nobody has more active tasks than a fair share, rounded
// up; and tasks come to rest. Method: a group lives through random changes, and each assignment is the next one's past.
func TestRandomStreamsGroups(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		var members []StreamsMember
		topology := []Subtopology{{ID: "0", Tasks: rapid.Int32Range(1, 9).Draw(rt, "tasks")}, {ID: "1", Tasks: rapid.Int32Range(1, 9).Draw(rt, "stateful tasks"), Stateful: true}}
		standbys := rapid.IntRange(0, 2).Draw(rt, "standbys")
		for range rapid.IntRange(1, 8).Draw(rt, "steps") {
			if n := len(members); n > 1 && rapid.Bool().Draw(rt, "leaves") {
				i := rapid.IntRange(0, n-1).Draw(rt, "member")
				members = slices.Delete(members, i, i+1)
			} else {
				members = append(members, StreamsMember{Process: fmt.Sprint("p", rapid.IntRange(0, 3).Draw(rt, "process"))})
			}
			out := Sticky(members, topology, standbys)
			checkStreams(rt, members, topology, standbys, out)
			for i := range members {
				members[i].Active, members[i].Standby = out[i].Active, out[i].Standby
			}
			// Kafka's assignor may think better of one task, but then it rests.
			for rounds := 0; standbys == 0; rounds++ {
				again := Sticky(members, topology, standbys)
				if cmp.Equal(out, again) {
					break
				} else if rounds == 2 {
					rt.Fatalf("nothing has changed, but tasks move:\n%s", cmp.Diff(out, again))
				}
				out = again
				for i := range members {
					members[i].Active = out[i].Active
				}
			}
		}
	})
}

func checkStreams(t *rapid.T, members []StreamsMember, topology []Subtopology, standbys int, out []StreamsAssignment) {
	active, has := make(map[Task]int), make(map[Task]map[string]bool)
	most := 0
	for i, m := range members {
		for _, task := range out[i].Active {
			active[task]++
		}
		for _, task := range slices.Concat(out[i].Active, out[i].Standby) {
			if has[task] == nil {
				has[task] = make(map[string]bool)
			}
			if has[task][m.Process] {
				t.Fatalf("process %s has %v twice", m.Process, task)
			}
			has[task][m.Process] = true
		}
		most = max(most, len(out[i].Active))
	}
	processes := make(map[string]bool)
	for _, m := range members {
		processes[m.Process] = true
	}
	for _, s := range topology {
		for i := range s.Tasks {
			task, copies := Task{s.ID, i}, 1
			if s.Stateful {
				copies = min(1+standbys, len(processes))
			}
			if active[task] != 1 || len(has[task]) != copies {
				t.Fatalf("%v is active with %d members, and in %d processes, not %d", task, active[task], len(has[task]), copies)
			}
		}
	}
	if share := (len(active) + len(members) - 1) / len(members); standbys == 0 && most > share {
		t.Fatalf("somebody has %d active tasks, more than %d: %v", most, share, out)
	}
}

// Goal: a task goes back to who has had it, or else to who has most of its state. Method: members with a past.
func TestStickyToStates(t *testing.T) {
	topology := []Subtopology{{ID: "0", Tasks: 3, Stateful: true}}
	one, two, three := Task{"0", 0}, Task{"0", 1}, Task{"0", 2}
	out := Sticky([]StreamsMember{
		{Process: "a", Offsets: map[Task]int64{three: 5}},
		{Process: "b", Active: []Task{two}, Offsets: map[Task]int64{one: 3}},
		{Process: "c", Standby: []Task{one}, Offsets: map[Task]int64{three: 4}},
	}, topology, 0)
	if diff := cmp.Diff([]StreamsAssignment{{Active: []Task{three}}, {Active: []Task{two}}, {Active: []Task{one}}}, out); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func BenchmarkSticky(b *testing.B) {
	members := make([]StreamsMember, 200)
	for i := range members {
		members[i].Process = fmt.Sprint(i / 4)
	}
	topology := []Subtopology{{ID: "0", Tasks: 1000}, {ID: "1", Tasks: 1000, Stateful: true}}
	for b.Loop() {
		Sticky(members, topology, 1)
	}
}
