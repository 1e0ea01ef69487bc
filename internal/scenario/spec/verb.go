package spec

import (
	"cmp"
	"fmt"
	"iter"
	"reflect"
	"slices"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Each fault and operator action has one file, verb_NAME.go. It declares a struct of the verb's keys, passes it to
// defineVerb, and gives it the methods of Action and of those interfaces below that apply. No other code compares a
// verb's name: it tests a Trait, or asks for the struct by its type.
//
// Beside the tags of yamltree.Schema, a key may have need:"one" (at least one such key must be given) and once:"yes" (it
// happens once, although the verb has other keys that last). Verbs that share a key give it the same type, default and
// bounds, and event_keys.go may list them. A field without a tag holds what check has derived.

// Action is the keys of one event: a pointer to the struct of its verb.
type Action interface {
	// traits says what the event does. They decide which guarantees apply, so a fault that can destroy data must say so.
	traits(e *Event) Trait
}

// What an Action may also implement. The event keeps the changes that check, scale and the three that draw make.
type (
	// checker has rules beyond its tags. path is the event's.
	checker interface {
		check(l *loader, s *Scenario, e *Event, path string) *yamltree.Error
	}
	// misser knows when it has no effect in any run; see Scenario.Misses.
	misser interface {
		misses(s *Scenario, e *Event) (key, why string)
	}
	// changer says what it changes; see Event.Change.
	changer interface{ change() string }
	// scaler has keys that a scale model divides.
	scaler interface{ scale(n Scale) }

	// drawer draws its keys for an event that has its time, length and target. Like the next two it reports whether the
	// event fits the scenario.
	drawer interface {
		draw(g *Generator, e *Event) bool
	}
	// follower draws a whole event that meets an earlier one.
	follower interface {
		follow(g *Generator, e, earlier *Event) bool
	}
	// arranger draws a whole event that needs something in the scenario, which it finds or adds.
	arranger interface {
		arrange(g *Generator, e *Event) bool
	}
	// forecaster needs more for an effect than a target that runs; see LikelyToHit.
	forecaster interface {
		likelyHits(f *forecast, e *Event) bool
	}
)

// Verb describes a fault or an operator action. What it does to a simulated cluster is in package simfault, and to real
// processes in package real.
type Verb struct {
	Name     string
	Operator bool
	Odds     Odds
	// Blocked says what can keep an operator action from finishing although the cluster has no bug.
	Blocked Blocker
	// Example is an event for the reference and the tests. It begins at 10s, in a cluster with the zones a, b and c, whose
	// topic orders has the producers writer and the group readers.
	Example string

	noun    string // for sentences, if the name is no noun for what happens
	lasts   need   // the key for
	target  need   // the key target
	targets Aims   // what it may be
	// checkAll checks the verb's events against each other, once every event is valid by itself. It may be nil.
	checkAll func(l *loader, s *Scenario) *yamltree.Error
	doc      string

	*variant
}

// Blocker is a reason for which an operator action may not finish. The zero value is none.
type Blocker uint8

// The blockers.
const (
	ByTiming      Blocker = iota + 1 // it has one chance
	ByOtherFaults                    // which delay it beyond the end of the run
	ByLostNodes                      // that never come back, or have lost their data
)

// need says whether a key must, may or must not be given.
type need uint8

const (
	never need = iota
	optional
	required
)

// Aims is a set of things that an event can hit.
type Aims uint8

// The members of Aims.
const (
	AtNodes Aims = 1 << iota
	AtZones
	AtClients
	AtDisks // one disk of a broker
)

// NeedsEnd reports whether the verb needs the key for.
func (v *Verb) NeedsEnd() bool { return v.lasts == required }

func (v *Verb) takes(key string) bool { return slices.Contains(v.keys("", ""), key) }

var (
	actions     family[Event, Action]
	verbsByName = map[string]*Verb{}
)

func defineVerb(keys Action, v Verb) {
	v.variant = actions.add(v.Name, keys)
	verbsByName[v.Name] = &v
}

// VerbTable lists the faults and then the operator actions, each by name.
func VerbTable() []*Verb { return slices.Concat(verbsOf(false), verbsOf(true)) }

func verbsOf(operator bool) (list []*Verb) {
	for _, name := range actions.names {
		if v := verbsByName[name]; v.Operator == operator {
			list = append(list, v)
		}
	}
	return list
}

// Verbs lists the names of VerbTable.
func Verbs() []string { return namesOf(VerbTable()) }

func namesOf(verbs []*Verb) (names []string) {
	for _, v := range verbs {
		names = append(names, v.Name)
	}
	return names
}

var noVerb = &Verb{variant: &variant{typ: reflect.TypeFor[struct{}]()}}

// FindVerb returns the verb of a name, or one without a name or keys.
func FindVerb(name string) *Verb { return cmp.Or(verbsByName[name], noVerb) }

// chooseVerb gives an event that is about to be decoded the struct of its verb.
func chooseVerb(n *yamltree.Node, event reflect.Value) {
	if named := cmp.Or(n.Get("fault"), n.Get("operator")); named != nil {
		if v := verbsByName[yamltree.Spelled(named.Text, actions.names)]; v != nil {
			event.Addr().Interface().(*Event).Action = actions.blank(v.variant)
		}
	}
}

// TraitsOf returns what an event does.
func TraitsOf(e *Event) Trait {
	if e.Action == nil { // the loader has not yet refused its unknown verb
		return 0
	}
	return e.Action.traits(e)
}

func (e *Event) has(t Trait) bool { return TraitsOf(e).Has(t) }

// eventsOf yields the events of one verb with their keys, in the order of the file.
func eventsOf[A Action](s *Scenario) iter.Seq2[*Event, A] {
	return func(yield func(*Event, A) bool) {
		for i := range s.Timeline {
			if keys, ok := s.Timeline[i].Action.(A); ok && !yield(&s.Timeline[i], keys) {
				return
			}
		}
	}
}

// anyEvent reports whether an event of the timeline has one of some traits.
func (s *Scenario) anyEvent(t Trait) bool {
	for i := range s.Timeline {
		if s.Timeline[i].has(t) {
			return true
		}
	}
	return false
}

// pathOf is the path of an event of the timeline.
func (s *Scenario) pathOf(e *Event) string { return fmt.Sprintf("timeline[%d]", s.indexOf(e)) }

func (s *Scenario) indexOf(e *Event) int {
	for i := range s.Timeline {
		if &s.Timeline[i] == e {
			return i
		}
	}
	return -1
}
