package fact

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// Note is something that an import could not settle, with its place.
type Note struct {
	At       Origin
	Severity Severity
	// Text ends with the flag, the command or the edit that settles the matter, if there is one.
	Text string
	// Reach is zero unless the note is a gap.
	Reach Reach
	// Within may be a list of absolute paths, as in PATH. The gap then overrides only what those files state.
	// A gap puts no value in doubt outside its own module and the modules of those files.
	Within string
	// Literals has the places, each on a line, of values in those files that the gap cannot override.
	Literals string
	// ShowsTiering is set for a note about tiered storage that the scenario does not describe.
	ShowsTiering bool
}

// Severity says what a note means for a verdict. Its values are those of a scenario's notes.
type Severity string

// The severities.
const (
	Gap     Severity = "gap"
	Warning Severity = "warning"
	Info    Severity = "info"
)

// Error lets a note end the import.
func (n Note) Error() string { return n.At.String() + ": " + n.Text }

// Errorf returns an error about a place.
func (o Origin) Errorf(format string, args ...any) error {
	return Note{At: o, Text: fmt.Sprintf(format, args...)}
}

// IsGap reports whether the note could hide a loss or an outage.
func (n Note) IsGap() bool { return n.Severity == Gap }

// Reach is the set of values that a gap could set. Without Overrides these are only values that no other file states.
// Every value in the reach of a gap becomes an assumption.
type Reach uint16

// The parts of a Reach.
const (
	OfBrokers Reach = 1 << iota
	OfTopics
	OfProducers
	OfConsumers
	OfMirrors
	// Overrides is for a gap that wins over the files that were read, as a patch does.
	Overrides
	// InRestarts and InFailovers each stand alone, for a gap that sets no value and matters only in those faults.
	InRestarts
	InFailovers
	// InCapacity stands alone too. It is for partial metrics, which may show less than the real load.
	InCapacity

	OfCluster      = OfBrokers | OfTopics
	OfApplications = OfProducers | OfConsumers
)

// Notes is a list without repeats. The zero value is an empty list.
type Notes struct {
	List []Note
	seen map[Note]bool
}

// Gap notes something that concerns Kafka, is not in the scenario, and could hide a loss or an outage.
func (n *Notes) Gap(at Origin, reach Reach, format string, args ...any) {
	n.Append(Note{At: at, Severity: Gap, Text: fmt.Sprintf(format, args...), Reach: reach})
}

// GapWithin is Gap for something that can override what some files state. It takes their absolute paths.
func (n *Notes) GapWithin(files []string, at Origin, reach Reach, format string, args ...any) {
	within := strings.Join(files, string(filepath.ListSeparator))
	n.Append(Note{At: at, Severity: Gap, Text: fmt.Sprintf(format, args...), Reach: reach, Within: within})
}

// TieringGap notes tiered storage that the scenario cannot describe. The scenario then has cluster.tiered.
func (n *Notes) TieringGap(at Origin, format string, args ...any) {
	n.Append(Note{At: at, Severity: Gap, Text: fmt.Sprintf(format, args...), ShowsTiering: true})
}

// Warn notes a mistake in the files, or something that the scenario leaves out without hiding a loss or an outage.
// It must not stand for an assumed value, whose Origin has the reason.
func (n *Notes) Warn(at Origin, format string, args ...any) {
	n.Append(Note{At: at, Severity: Warning, Text: fmt.Sprintf(format, args...)})
}

// Inform notes a difference between the cluster and the scenario that no file could remove.
func (n *Notes) Inform(format string, args ...any) {
	n.Append(Note{Severity: Info, Text: fmt.Sprintf(format, args...)})
}

// Append adds the notes that the list has never had.
func (n *Notes) Append(notes ...Note) {
	if n.seen == nil {
		n.seen = map[Note]bool{}
	}
	for _, note := range notes {
		if !n.seen[note] {
			n.seen[note] = true
			n.List = append(n.List, note)
		}
	}
}

// Drop removes the notes that a later step has settled.
func (n *Notes) Drop(isSettled func(Note) bool) { n.List = slices.DeleteFunc(n.List, isSettled) }

// Gaps returns the notes that are gaps.
func (n *Notes) Gaps() []Note { return lists.Filter(n.List, Note.IsGap) }
