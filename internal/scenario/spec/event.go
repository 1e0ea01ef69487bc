package spec

import (
	"cmp"
	"strings"
	"time"
)

// Event is one line of the timeline: a fault or an operator's action.
type Event struct {
	At       time.Duration `key:"at" need:"yes" min:"0s" max:"720h" doc:"When it begins."`
	For      time.Duration `key:"for" default:"0s" min:"0s" max:"720h" doc:"How long it lasts. Every fault that heals needs it."`
	Fault    string        `key:"fault" enum:"@fault" doc:"The fault; see [Faults](#faults)."`
	Operator string        `key:"operator" enum:"@operator" doc:"The operator action; see [Operator actions](#operator-actions)."`
	Target   Target        `key:"target" doc:"What it affects; see [Targets](#targets)."`
	Cluster  string        `key:"cluster" doc:"With clusters: the cluster in which it happens, unless a name such as main/broker-1, a topic or a client tells. Without any of these it is the first."`

	// The loader replaces these two by further events, so they are zero in a loaded scenario.
	Every time.Duration `key:"every" min:"1ms" max:"720h" doc:"Repeats the event at this interval. Each repetition finds its target again."`
	Times int64         `key:"times" min:"2" max:"1000" doc:"With every: how often it happens in all. Without this key, as often as it fits."`

	When   string        `key:"when" enum:"before_produce|after_produce|before_commit|after_commit|after_fetch" doc:"simrun exec only: from 'at' on, wait for this moment on one of the program's connections; see [how to hit an exact moment](../services/test-your-own-service.md#hit-the-exact-moment)."`
	Within time.Duration `key:"within" default:"0s" min:"0s" max:"720h" doc:"simrun exec only: begin up to this much later than 'at', as the seed decides."`

	// Action has the keys of the verb. As reads them, and Edit changes them.
	Action Action

	Line int // of the file, for reports
}

// Clone returns a copy that has its own Action.
func (e Event) Clone() Event {
	e.Action = copyOf(e.Action)
	return e
}

// Verb is the event's verb, fault or operator's action.
func (e *Event) Verb() string { return cmp.Or(e.Fault, e.Operator) }

// Change says what an operator's action changes, and to what: "orders to 12", "billing orders/3 shift_by 1".
func (e *Event) Change() string {
	if keys, ok := e.Action.(changer); ok {
		return keys.change()
	}
	return ""
}

// End is when the event's effect is withdrawn; At for one that has no end.
func (e *Event) End() time.Duration { return e.At + max(e.For, e.RestartAfter()) }

// ReplacesDisk tells whether the event puts another disk in the place of what was
// written: an empty one, or an old copy.
func (e *Event) ReplacesDisk() bool { return e.has(ReplacesDisk) }

// TakesDown tells whether the event stops processes for as long as it lasts.
func (e *Event) TakesDown() bool { return e.has(TakesDown) }

// Rolls reports whether the event restarts processes one by one.
func (e *Event) Rolls() bool { return e.has(OneAtATime | ChangesSoftware) }

// MovesPartition reports whether the event moves the replicas of one partition.
func (e *Event) MovesPartition() bool { return e.has(MovesReplicas) && e.Partition() != "" }

// Reassigns reports whether the event moves partitions to brokers that it names.
func (e *Event) Reassigns() bool { return e.has(MovesReplicas) && e.To().Kind != TargetNone }

// AddsBrokers reports whether brokers join the cluster.
func (e *Event) AddsBrokers() bool { return e.has(AddsBrokers) }

// ChangesPartitions reports whether the event gives a topic new partitions.
func (e *Event) ChangesPartitions() bool { return e.has(ChangesPartitions) }

// Noun says in plain words what happens, such as "crash".
func (e *Event) Noun() string {
	return cmp.Or(FindVerb(e.Verb()).noun, strings.ReplaceAll(e.Verb(), "_", " "))
}

// LosesPower tells whether it does so by taking the machines' power, and with it what they have not synced.
func (e *Event) LosesPower() bool { return e.has(LosesPower) }

// Damages tells whether the event changes what is on a disk, under a node that runs.
func (e *Event) Damages() bool { return e.has(DamagesData) }

// SetsClock reports whether the event makes the clocks of nodes wrong.
func (e *Event) SetsClock() bool { return e.has(SetsClock) }

// HitsClients tells whether a fault is one of the network's, which hits the clients
// of a zone too.
func (e *Event) HitsClients() bool { return e.has(HitsClients) }

// Lasts tells whether the event is in force for a time, and not over as it begins.
func (e *Event) Lasts() bool {
	return e.End() > e.At || e.has(Permanent) || e.Operator != "" && !e.has(Instant)
}
