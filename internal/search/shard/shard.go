// Package shard splits numbered units of work among machines and joins the results.
//
// Each shard appends to a journal of its own, a JSON Lines file with a header, the records of
// its units and a last line that marks it finished. A shard that was killed resumes from its
// journal, and Read checks that a set of journals belongs together and is complete. The package
// never schedules work and never looks inside a record.
package shard

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// CountMax is the largest number of shards.
const CountMax = 100_000

// Spec is shard Index of Count, from 1. The zero Spec is work that is not split.
// It is the value of a command-line flag.
type Spec struct {
	Index int `json:"shard"`
	Count int `json:"shards"`
}

// Owns reports whether the shard runs a unit. Units count from 0 and are dealt in turn.
func (s Spec) Owns(unit int) bool { return s.Count == 0 || unit%s.Count == s.Index-1 }

// Type names the flag's value in help texts.
func (s *Spec) Type() string { return "I/N" }

// String returns I/N, or "" for the zero Spec.
func (s *Spec) String() string {
	if s.Count == 0 {
		return ""
	}
	return fmt.Sprintf("%d/%d", s.Index, s.Count)
}

// Set parses I/N.
func (s *Spec) Set(text string) error {
	before, after, _ := strings.Cut(text, "/")
	index, errIndex := strconv.Atoi(strings.TrimSpace(before))
	count, errCount := strconv.Atoi(strings.TrimSpace(after))
	switch {
	case errIndex != nil || errCount != nil:
		return errors.New("write I/N, such as 2/8 for the second of eight shards")
	case count < 1 || count > CountMax:
		return fmt.Errorf("the number of shards must be from 1 to %d", CountMax)
	case index == 0:
		return errors.New("shards count from 1, so add 1 to an index that counts from 0")
	case index < 1 || index > count:
		return fmt.Errorf("the shard must be from 1 to %d", count)
	}
	*s = Spec{index, count}
	return nil
}

// FileName is the name of the shard's journal.
func (s Spec) FileName() string { return fmt.Sprintf("shard-%d-of-%d.jsonl", s.Index, s.Count) }

// FilePattern matches the names of journals.
const FilePattern = "shard-*-of-*.jsonl"

// Header describes the work. All of its shards must have the same one, apart from file names.
type Header struct {
	Kind      string     `json:"kind"` // selects the type of the records
	Build     string     `json:"build"`
	Scenarios []Scenario `json:"scenarios"`
	// Options are the flags that affect the results, as a user would write them.
	Options []string `json:"options"`
	// Units is their number over all shards, or 0 if each shard decides when it stops.
	Units int `json:"units,omitempty"`
	// Plan is whatever else the kind needs for its report. It follows from the other fields.
	Plan json.RawMessage `json:"plan,omitempty"`
}

// Scenario is a scenario as it was run, with all overrides applied.
type Scenario struct {
	File string `json:"file"`
	Text string `json:"text"`
}

// difference returns how h differs from other, or "" if they describe the same work.
func (h *Header) difference(other *Header) string {
	switch {
	case h.Kind != other.Kind:
		return fmt.Sprintf("another command (%q instead of %q)", h.Kind, other.Kind)
	case h.Build != other.Build:
		return fmt.Sprintf("another build of simrun (%q instead of %q)", h.Build, other.Build)
	case len(h.Scenarios) != len(other.Scenarios) && slices.Equal(h.Options, other.Options):
		return fmt.Sprintf("another number of scenarios (%d instead of %d)", len(h.Scenarios), len(other.Scenarios))
	case !slices.Equal(h.Options, other.Options):
		return fmt.Sprintf("other options (%q instead of %q)", strings.Join(h.Options, " "), strings.Join(other.Options, " "))
	}
	for i, s := range h.Scenarios {
		if s.Text != other.Scenarios[i].Text {
			ours, theirs := firstDifferentLines(s.Text, other.Scenarios[i].Text)
			return fmt.Sprintf("another scenario (%q has %q instead of %q)", s.File, ours, theirs)
		}
	}
	if h.Units != other.Units {
		return fmt.Sprintf("another number of runs (%d instead of %d)", h.Units, other.Units)
	}
	return ""
}

func firstDifferentLines(a, b string) (lineA, lineB string) {
	for lineA == lineB && a+b != "" {
		lineA, a, _ = strings.Cut(a, "\n")
		lineB, b, _ = strings.Cut(b, "\n")
	}
	return lineA, lineB
}
