package reports

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

// Linearizability says whether each partition behaved as one log in which every write took effect once, between its request and
// its acknowledgement. The streaming checker sees all partitions, and porcupine checks some of them again.
type Linearizability struct {
	// Status joins the conclusions of both checkers about all partitions.
	Status CheckStatus `json:"status"`
	// Why is a short clause that explains any status but CheckPassed.
	Why string `json:"why,omitempty"`
	// Records and Partitions count the acknowledged records and the written partitions that the streaming checker saw.
	Records    int64 `json:"records"`
	Partitions int   `json:"partitions"`
	// Others lists the written partitions that are not linearizable, or undecided. Every other partition is linearizable.
	Others []PartitionCheck `json:"others,omitempty"`
	// Exempt is set only in a stored result that has left some topics unchecked. Status says nothing about those.
	Exempt []ExemptTopic `json:"exempt,omitempty"`

	// Porcupine lists the written partitions that porcupine received. If there is none, NoPorcupine says why.
	Porcupine   []PorcupineCheck `json:"porcupine,omitempty"`
	NoPorcupine string           `json:"no_porcupine,omitempty"`
}

// CheckStatus is the conclusion of a check for linearizability.
type CheckStatus string

// The conclusions.
const (
	CheckPassed        CheckStatus = "linearizable"
	CheckViolated      CheckStatus = "violated"
	CheckUndecided     CheckStatus = "undecided"
	CheckNotApplicable CheckStatus = "not_applicable" // in a stored result: all topics are exempt
	CheckNotRun        CheckStatus = "not_checked"
)

// PartitionCheck is the conclusion about a partition that is not known to be linearizable.
type PartitionCheck struct {
	Partition string      `json:"partition"`
	Status    CheckStatus `json:"status"`
	Why       string      `json:"why"`
	// Kind, which is that of a finding, and Blame are set for CheckViolated. A load test cannot tell what is to blame.
	Kind  string `json:"kind,omitempty"`
	Blame Blame  `json:"blame,omitempty"`
}

// ExemptTopic is a topic that was not checked, because its configuration does not promise linearizability.
type ExemptTopic struct {
	Topic   string `json:"topic"`
	Records int64  `json:"records"`
	Why     string `json:"why"`
}

// PorcupineCheck is porcupine's conclusion about one partition.
type PorcupineCheck struct {
	Partition string      `json:"partition"`
	Status    CheckStatus `json:"status"`
	// Operations counts the writes and reads of batches, and the high watermarks, that porcupine accepted.
	Operations int64 `json:"operations"`
	// Partial is set if porcupine received only the beginning of the history.
	Partial bool `json:"partial,omitempty"`
	// Why explains Partial, and any status but CheckPassed.
	Why string `json:"why,omitempty"`
	// Picture is the file beside this one that shows a violation.
	Picture string `json:"picture,omitempty"`
}

// linearizability is never nil: a result of an older release, or of a run that crashed, counts as not checked.
func (r *Result) linearizability() *Linearizability {
	if r.Linearizability == nil {
		return &Linearizability{Status: CheckNotRun, Why: "this result has no record of the check"}
	}
	return r.Linearizability
}

// linearizabilityPhrase is the whole check in about 130 characters at most, for the first screen.
func (r *Result) linearizabilityPhrase() string {
	l := r.linearizability()
	heading := l.Status.heading() + r.linearizabilityScope()
	if l.Status != CheckPassed {
		return heading + ": " + l.Why + l.blameClause() + r.pictureClause()
	}
	records := "all " + plural.Of(l.Records, "record")
	if len(l.Exempt) > 0 {
		records = fmt.Sprintf("the %s of %s records to which it applies", count(l.promisedRecords()), count(l.Records))
	}
	return heading + ": " + records + l.porcupineClause()
}

// blameClause says so if no partition's violation is a bug.
func (l *Linearizability) blameClause() string {
	violated := slices.DeleteFunc(slices.Clone(l.Others), func(check PartitionCheck) bool { return check.Status != CheckViolated })
	mayBeBug := func(check PartitionCheck) bool { return check.Blame == BlameBug || check.Blame == "" }
	if len(violated) == 0 || slices.ContainsFunc(violated, mayBeBug) {
		return ""
	}
	return "; " + violated[0].Blame.clause()
}

// linearizabilityScope limits a conclusion that a reader could take for more.
func (r *Result) linearizabilityScope() string {
	switch status := r.linearizability().Status; {
	case r.Program != nil && status != CheckNotRun:
		return " (built-in load only)"
	case r.LoadTest != nil && r.LoadTest.Generators > 1 && status == CheckPassed:
		return " by each process's clock"
	case len(r.Mirrors)+len(r.Failovers) > 0 && status == CheckPassed:
		return " within each cluster"
	}
	return ""
}

// pictureClause says where porcupine's picture of a violation is, or how to get one.
func (r *Result) pictureClause() string {
	l := r.linearizability()
	if l.Status != CheckViolated || r.LoadTest != nil { // a load test draws no picture
		return ""
	}
	if a := r.firstPictured(); a != nil {
		return "; " + a.Picture + " beside the report shows " + a.Partition
	}
	if i := slices.IndexFunc(l.Porcupine, func(p PorcupineCheck) bool { return p.Picture != "" }); i >= 0 {
		return "; " + l.Porcupine[i].Picture + " beside the report shows " + l.Porcupine[i].Partition
	}
	if len(l.Porcupine) < l.Partitions || anyPartial(l.Porcupine) {
		return "; for a picture, run again with --porcupine"
	}
	return ""
}

func (r *Result) firstPictured() *Finding {
	if i := slices.IndexFunc(r.Anomalies, func(a Finding) bool { return a.Picture != "" }); i >= 0 {
		return &r.Anomalies[i]
	}
	return nil
}

// pictureNote is a sentence that names the picture of a finding's partition; "" if there is none.
func (a *Finding) pictureNote() string {
	if a.Picture == "" {
		return ""
	}
	return " See " + a.Picture + " beside the report."
}

func (s CheckStatus) heading() string {
	switch s {
	case CheckPassed:
		return "linearizable"
	case CheckViolated:
		return "not linearizable"
	case CheckUndecided:
		return "linearizability undecided"
	case CheckNotApplicable:
		return "linearizability does not apply"
	}
	return "linearizability not checked"
}

// promisedRecords counts the records of the topics that have to be linearizable.
func (l *Linearizability) promisedRecords() int64 {
	records := l.Records
	for _, topic := range l.Exempt {
		records -= topic.Records
	}
	return records
}

// phraseNamesWidthMax is the room for the names of partitions on the first screen. Names that need more are counted instead.
const phraseNamesWidthMax = 24

// porcupineClause ends the phrase of a linearizable run.
func (l *Linearizability) porcupineClause() string {
	passed := l.porcupineWith(CheckPassed)
	if len(passed) == 0 {
		return ", none of them again by porcupine"
	}
	var names []string
	for _, p := range passed {
		names = append(names, p.Partition)
	}
	which := strings.Join(names, " and ")
	switch {
	case len(passed) <= 2 && textlayout.Width(which) <= phraseNamesWidthMax:
	case len(passed) == l.Partitions:
		which = "every partition"
	default:
		which = fmt.Sprintf("%s of %s partitions", count(int64(len(passed))), count(int64(l.Partitions)))
	}
	operations := plural.Of(operationsOf(passed), "operation")
	if anyPartial(passed) {
		operations = "the first " + operations
	}
	return fmt.Sprintf(", and %s on %s again by porcupine", operations, which)
}

func (l *Linearizability) porcupineWith(status CheckStatus) []PorcupineCheck {
	return slices.DeleteFunc(slices.Clone(l.Porcupine), func(p PorcupineCheck) bool { return p.Status != status })
}

func operationsOf(checks []PorcupineCheck) (operations int64) {
	for _, p := range checks {
		operations += p.Operations
	}
	return operations
}

func anyPartial(checks []PorcupineCheck) bool {
	return slices.ContainsFunc(checks, func(p PorcupineCheck) bool { return p.Partial })
}
