package runner

import (
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

func setTempDir(t *testing.T, dir string) {
	t.Setenv("TMPDIR", dir)
	t.Setenv("TMP", dir)
}

// Goal: where the simulator keeps old data changes nothing, and its temporary file leaves no trace. Method: a run that
// loses acknowledged records in a power loss of all zones, once in memory and once packed and spilled.
func TestSpillingChangesNoResult(t *testing.T) {
	testtier.Long(t)
	dir := t.TempDir()
	setTempDir(t, dir)
	s := loadText(t, strings.Replace(small, "rate: 50/s", "rate: 150/s", 1), "{ acks: 1, enable.idempotence: false, request.timeout.ms: 5000 }", `[
		{ at: 12s, for: 3s, fault: power_loss, target: { zone: a } }, { at: 12s, for: 3s, fault: power_loss, target: { zone: b } },
		{ at: 12s, for: 3s, fault: power_loss, target: { zone: c } }]`,
		"{ loss: predicted, thresholds: { reordered_records: count<=100 } }")
	var texts [2]string
	for i, eager := range []bool{false, true} {
		out, err := Run(s, Options{Seed: 1, eagerStorage: eager})
		if err != nil {
			t.Fatal(err)
		}
		if r := out.Result; r.Verdict != reports.Pass || (r.TempFileBytes > 0) != eager {
			t.Fatalf("eager %v: %s with a temporary file of %d bytes: %v", eager, r.Verdict, r.TempFileBytes, r.ReasonTexts())
		}
		out.Result.TempFileBytes = 0
		text, _ := json.Marshal(out.Result)
		texts[i] = string(text)
	}
	if texts[0] != texts[1] {
		t.Errorf("the results differ:\n%.2000s\n%.2000s", texts[0], texts[1])
	}
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("%s is left in the temporary directory", left[0].Name())
	}
}

// Goal: a run that is out of memory or temporary space stops, says so first, and never passes.
func TestRunStopsWhenResourcesRunOut(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	setTempDir(t, missing)
	for kind, c := range map[reports.ReasonKind]struct {
		options Options
		cure    string
	}{
		reports.MemoryLimit:    {Options{MaxMemory: 1 << 20}, "--max-memory"},
		reports.TempFileFailed: {Options{eagerStorage: true}, missing},
	} {
		out, err := Run(load(t, safe, "[]", "{}"), c.options)
		if err != nil {
			t.Fatal(err)
		}
		r := out.Result
		if r.Verdict != reports.Inconclusive || !r.Partial || r.Reasons[0].Kind != kind || !strings.Contains(r.ReasonTexts()[0], c.cure) {
			t.Errorf("%s: %s, partial %v: %v", kind, r.Verdict, r.Partial, r.ReasonTexts())
		}
		if r.StoppedSeconds == nil || math.Abs(r.VirtualSeconds-*r.StoppedSeconds-spec.WarmUp.Seconds()) > 1e-6 {
			t.Errorf("%s: the summary would not give the stop on the timeline's clock: %v", kind, r.StoppedSeconds)
		}
	}
}

// Goal: the checker of logs finds the same on another core as on the simulation's. Method: a run that has many times more
// batches than the checker's queue holds, and loses some, with one processor and with two.
func TestProcessorsChangeNoResult(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	s := loadText(t, strings.Replace(small, "rate: 50/s", "rate: 300/s", 1), "{ linger.ms: 0, request.timeout.ms: 5000 }", `[
		{ at: 12s, for: 3s, fault: power_loss, target: { zone: a } }, { at: 12s, for: 3s, fault: power_loss, target: { zone: b } },
		{ at: 12s, for: 3s, fault: power_loss, target: { zone: c } }]`, "{}")
	var results [2]string
	for i := range results {
		runtime.GOMAXPROCS(i + 1)
		out, err := Run(s, Options{Seed: 1, eagerStorage: true})
		if err != nil {
			t.Fatal(err)
		}
		if r := out.Result.Records; r.Lost == 0 || r.Acked < 5000 {
			t.Fatalf("the run is too small or loses nothing: %+v", r)
		}
		text, _ := json.Marshal(out.Result)
		results[i] = string(text)
	}
	if results[0] != results[1] {
		t.Errorf("the results differ:\n%.2000s\n%.2000s", results[0], results[1])
	}
}
