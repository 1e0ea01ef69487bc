package spec

import (
	"fmt"
	"slices"
	"testing"
)

// Goal: the notes come with the gravest first. An assumed value is a gap only if a file sets it, it can decide a drill, and the
// user has not taken its subject out of guessed.
func TestImportNotes(t *testing.T) {
	assumed := func(path, file, subject string) Origin {
		return Origin{Of: []string{path}, File: file, Subject: subject, Assumed: path}
	}
	s := &Scenario{
		Guessed: []string{"open"},
		NotRead: []Unread{{What: "old"}},
		Notes:   []Note{{Severity: "warning", Text: "typo", Affects: "all"}, {Severity: "gap", Text: "filter", Affects: "failovers"}},
		Origins: []Origin{
			assumed("workload.producers.p.config.linger.ms", "f", "open"),
			assumed("workload.producers.p.config.retries", "f", "open"),
			assumed("workload.producers.q.config.retries", "", "open"),
			assumed("workload.producers.r.config.retries", "f", "settled"),
			assumed("mirrors.m.topics", "f", "open"),
			assumed("topics.retention.partitions", "f", "open"),
			{Of: []string{"topics.t.config.retention.ms"}, File: "f", Subject: "open", Assumed: "x was not applied, and may set other values."},
			{Of: []string{"topics.t"}, File: "f"},
		},
	}
	var got []string
	for _, n := range s.ImportNotes() {
		got = append(got, fmt.Sprintf("%s/%s %s", n.Severity, n.Affects, n.Text))
	}
	want := []string{
		"gap/all old", "gap/all workload.producers.p.config.retries", "gap/all mirrors.m.topics", "gap/failovers filter", "warning/ typo",
		"info/ workload.producers.p.config.linger.ms", "info/ workload.producers.q.config.retries",
		"info/ workload.producers.r.config.retries", "info/ topics.retention.partitions",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
