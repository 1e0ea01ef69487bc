// Package drill owns the format of drills, and the standard drills: timelines that fit any cluster, because their targets are placeholders.
// It turns a drill and a scenario into a scenario that can run. It runs nothing and decides no verdict.
package drill

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Drill is one thing that can happen to a cluster, or to a user's program.
type Drill struct {
	Name  string `key:"name" need:"yes"`
	Title string `key:"title" need:"yes"`
	Kind  Kind   `key:"kind" default:"disruption"`
	// Duration is how long load is offered. PerRestart is added for each process of the longest rolling restart.
	Duration   time.Duration `key:"duration" need:"yes" min:"1s"`
	PerRestart time.Duration `key:"per_restart" min:"0s"`
	// OutlastsLag lengthens the first event, and delays the others, if leaders wait longer than usual for a follower.
	OutlastsLag bool `key:"outlasts_lag"`
	// Needs has the placeholders without whose words the drill is skipped. needed has those words, once For has fixed them.
	Needs  []*yamltree.Node `key:"needs"`
	needed []string
	// Timeline has the events of a scenario, with placeholders.
	Timeline []*yamltree.Node `key:"timeline"`
	Load     *Surge           `key:"load"`
	Slowdown *Surge           `key:"slowdown"`

	// source is the user's file, and entry the drill's place in it. source is nil if the user could not find that place.
	source *yamltree.Source
	entry  *yamltree.Node
}

// Surge multiplies the producers' rates, or the consumers' processing times, for a while.
type Surge struct {
	At    time.Duration `key:"at" need:"yes" min:"1s"`
	For   time.Duration `key:"for" need:"yes" min:"1s"`
	Times int64         `key:"times" need:"yes" min:"2" max:"100"`
}

// Kind says what a sound configuration does in a drill. In every kind it keeps its records, and its clients recover.
type Kind string

// The kinds.
const (
	Disruption Kind = "disruption" // no send fails
	Outage     Kind = "outage"     // no send fails, and service returns before the longest fault ends
	Noise      Kind = "noise"      // no send fails, no leader moves and no group rebalances
	Extreme    Kind = "extreme"    // no configuration of Kafka stays available
	Region     Kind = "region"     // it runs on all clusters, and may lose what a mirror that keeps up has not copied
	Capacity   Kind = "capacity"   // the clients keep up; package capacity owns these drills, and no file has one
)

//go:embed drills.yaml
var standard []byte

// Standard returns the standard drills.
func Standard() []*Drill { return MustParse(standard) }

// Select returns the drills that have one of some names, or all of them if there is no name.
func Select(all []*Drill, names []string) (selected []*Drill, err error) {
	var known []string
	for _, d := range all {
		if slices.Contains(known, d.Name) {
			return nil, fmt.Errorf("two drills are named %s; rename yours", d.Name)
		}
		known = append(known, d.Name)
		if len(names) == 0 || slices.Contains(names, d.Name) {
			selected = append(selected, d)
		}
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("no drill is named %q; choose from: %s", name, strings.Join(known, ", "))
		}
	}
	return selected, nil
}

// HitsZone reports whether the drill aims at a zone, and not at a broker.
func (d *Drill) HitsZone() bool {
	return slices.ContainsFunc(d.Timeline, func(event *yamltree.Node) bool { return mentions(event, zoneNodes) })
}

// HitsConsumers reports whether an event aims at other clients than the producers.
func (d *Drill) HitsConsumers() bool {
	return d.Slowdown != nil || slices.ContainsFunc(d.Timeline, func(event *yamltree.Node) bool {
		clients := cmp.Or(event.Get("target"), event).Get("clients")
		return clients != nil && clients.Text != "$producers"
	})
}

// Requires reports whether the key needs has a placeholder.
func (d *Drill) Requires(word string) bool { return mentions(yamltree.List(d.Needs...), word) }

// Mentions reports whether an event has a placeholder.
func (d *Drill) Mentions(word string) bool { return mentions(yamltree.List(d.Timeline...), word) }

func mentions(n *yamltree.Node, word string) bool {
	return n.Text == word || slices.ContainsFunc(n.Values, func(child *yamltree.Node) bool { return mentions(child, word) })
}

// NotApplicable is the error of a drill for which a scenario lacks something. Its text says what.
type NotApplicable string

func (n NotApplicable) Error() string { return string(n) }
