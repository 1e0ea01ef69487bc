package cause

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a partition is shown as offline just while all members of its ISR are down.
func TestShowOffline(t *testing.T) {
	down := func(name string, from, to float64) reports.Lane {
		spans := []reports.Span{{ToSeconds: from, State: reports.StateUp}, {FromSeconds: from, ToSeconds: to, State: reports.StateDown}}
		return reports.Lane{Kind: reports.LaneNode, Name: name, Spans: spans}
	}
	inSync := func(from, to float64) reports.Span {
		return reports.Span{FromSeconds: from, ToSeconds: to, State: reports.StateInSync, Leader: "a", ISR: []string{"a", "b"}}
	}
	lane := reports.Lane{Spans: []reports.Span{inSync(0, 60)}}
	showOffline(&lane, []reports.Lane{down("a", 10, 30), down("b", 20, 40)})
	want := []reports.Span{inSync(0, 20), {FromSeconds: 20, ToSeconds: 30, State: reports.StateOffline}, inSync(30, 60)}
	if diff := cmp.Diff(want, lane.Spans); diff != "" {
		t.Error(diff)
	}
}
