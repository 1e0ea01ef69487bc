// Package fidelity owns the one table of differences between Apache Kafka and Windtunnel. The
// table generates docs/appendix/fidelity.md and tells a report which unmodelled differences could affect
// its scenario. The package never changes how a run behaves.
package fidelity

import (
	"slices"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
)

// Difference is one row of the table.
type Difference struct {
	// ID names the row in reports and in docs/appendix/fidelity.md.
	ID string
	// Title names what the simulator leaves out, in a few words for a report's first screen. Only a gap has one.
	Title string
	// Kafka is the rule of Apache Kafka 4.4 or its Java clients, as one or two sentences.
	Kafka string
	// Ours is what Windtunnel does instead. It is empty if both behaviors follow Kafka.
	Ours     string
	Evidence Evidence
	// Scope is nil if the apache-kafka behavior follows Kafka's rule. Otherwise the
	// difference is not modelled, and Scope says which scenarios it could affect.
	Scope *Scope
	// Reverses is nil if the difference makes no run inconclusive.
	Reverses *Reversal

	// subjects may be nil. It returns the names that a report adds to the Title.
	subjects func(*plan.Cluster) []string
}

// Evidence says how Kafka's rule is known.
type Evidence string

// The kinds of Evidence.
const (
	Measured Evidence = "measured"
	Read     Evidence = "read"
	Compared Evidence = "compared"
)

// Scope is a set of scenarios.
type Scope struct {
	// Text describes the set.
	Text     string
	contains func(*plan.Cluster) bool
}

// All returns every row, the modelled ones first.
func All() []Difference {
	return slices.Concat(brokerRules, clientRules, gaps(), outsideScenarios)
}

// gaps returns the differences that are not modelled, and that a scenario can meet.
func gaps() []Difference {
	return slices.Concat(notModelled, ofLibraries, ofApplications, ofMirrors, ofTiering, ofSurroundings)
}

// Unmodelled returns the differences that are not modelled and could affect a scenario.
func Unmodelled(s *plan.Cluster) []Difference {
	return slices.DeleteFunc(All(), func(d Difference) bool { return d.Scope == nil || !d.Scope.contains(s) })
}
