package reports

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func withTimeline() *Result {
	return &Result{
		Causes: []Cause{{Kind: CauseFencing, FromSeconds: 2, ToSeconds: 5, Text: "why"}},
		Series: []SeriesPoint{{Second: 0, Acked: 7}, {Second: 1, Acked: 7}, {Second: 2}},
		Timeline: &Timeline{ToSeconds: 9, Lanes: []Lane{{
			Kind: LanePartition, Name: "orders-0",
			Spans: []Span{{ToSeconds: 2.5, State: StateInSync, Leader: "broker-1"}, {FromSeconds: 2.5, ToSeconds: 9, State: StateOffline}},
			Marks: []Span{{FromSeconds: 3, ToSeconds: 6, State: StateFetchStall}, {FromSeconds: 2, ToSeconds: 5, State: StateProduceStall}, {FromSeconds: 5, ToSeconds: 5, State: StateLost}},
		}}, Utilisation: []Utilisation{{Node: "broker-1", Resource: ResourceDisk, StepSeconds: 2, Percent: []int{0, 0, 100}}}},
	}
}

// Goal: every span is a slice in microseconds on a named track, overlapping marks get tracks of their own, and counters
// have each change.
func TestPerfetto(t *testing.T) {
	text, err := Perfetto(withTimeline())
	var trace perfettoTrace
	if err != nil || json.Unmarshal(text, &trace) != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	var got []string
	names := map[int]string{}
	for _, e := range trace.Events {
		switch e.Phase {
		case "M":
			names[max(e.Process, e.Thread)] = e.Args.Name
		case "C":
			got = append(got, fmt.Sprintf("%s/%s: %v at %d", names[e.Process], e.Name, *e.Args.Value, e.Micros))
		default:
			got = append(got, fmt.Sprintf("%s/%s#%d: %s %s %d+%d", names[e.Process], names[e.Thread], e.Thread, e.Phase, e.Name, e.Micros, e.Length))
		}
	}
	want := []string{
		"causes/causes#2: X fencing 2000000+3000000",
		"partitions/orders-0#6: X in sync, leader broker-1 0+2500000",
		"partitions/orders-0#6: X offline 2500000+6500000",
		"partitions/orders-0 events#7: X produce stall 2000000+3000000",
		"partitions/orders-0 events#8: X fetch stall 3000000+3000000",
		"partitions/orders-0 events#7: i lost 5000000+0",
		"utilisation/broker-1 disk %: 0 at 0",
		"utilisation/broker-1 disk %: 100 at 4000000",
		"clients/acked/s: 7 at 0",
		"clients/acked/s: 0 at 2000000",
		"clients/delivered/s: 0 at 0",
		"clients/produce p99 ms: 0 at 0",
		"clients/consumer lag: 0 at 0",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// Goal: a report has the export only if its own run has a timeline.
func TestPerfettoFile(t *testing.T) {
	dir := t.TempDir()
	for _, r := range []*Result{withTimeline(), {Real: true}} {
		if err := Write(dir, r, nil); err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(filepath.Join(dir, FilePerfetto)); (err == nil) != (r.Timeline != nil) {
			t.Errorf("real: %v: %v", r.Real, err)
		}
	}
}
