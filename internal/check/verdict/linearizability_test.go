package verdict

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/history/historytest"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
)

const everyPartition = "checks.porcupine=100%"

// Goal: a result calls linearizable only what was checked to the end, whatever the configuration promises.
func TestLinearizabilityIsConcluded(t *testing.T) {
	const producer = "workload.producers.shop.config."
	all := []string{everyPartition}
	second := func(s *scripted) { s.Write(1) }
	corrupt := func(s *scripted) { s.Write(1); s.Corrupt(0, history.At(0, 0), 1, "garbage") }
	invariant := func(s *scripted) {
		s.inside.violations = Violations{[]reports.Finding{{Kind: "x", Partition: "orders-0"}}, 1, true}
	}
	unverified := func(s *scripted) { s.Checkers.Log.HighWatermark(5, history.At(0, 0), 3, 0, true, s.Event()) }
	truncated := func(s *scripted) { s.HighWatermark(0, history.At(0, 0), 4, -1); s.Diverged(history.At(0, 0), 3) }
	lostHistory := func(s *scripted) { s.Found(history.LostHistory, history.At(0, 1), 0, "gone") }
	for name, c := range map[string]struct {
		changes []string
		flaw    func(*scripted)
		want    string // the status, the records, the blames, and porcupine's statuses
	}{
		"without porcupine":      {nil, nil, "linearizable 3 [] [checks.porcupine is 0%]"},
		"a sample":               {[]string{"checks.porcupine=10%"}, second, "linearizable 4 [] [linearizable]"},
		"every partition":        {all, second, "linearizable 4 [] [linearizable linearizable]"},
		"another kind of flaw":   {all, invariant, "linearizable 3 [] [linearizable]"},
		"a loss":                 {all, lose(1), "violated 4 [bug] [violated]"},
		"a loss of history":      {all, lostHistory, "violated 3 [] [linearizable]"},
		"a corrupt record":       {all, corrupt, "violated 4 [bug] [undecided linearizable]"},
		"only porcupine objects": {nil, window(0, true), "violated 3 [bug] [violated]"},
		"porcupine gives up":     {nil, window(1, false), "undecided 3 [] [undecided]"},
		"the stream gives up":    {nil, unverified, "undecided 3 [] [checks.porcupine is 0%]"},
		"no final read":          {nil, func(s *scripted) { s.readBack = nil }, "undecided 3 [] [checks.porcupine is 0%]"},
		"interrupted":            {nil, func(s *scripted) { s.run.Partial = true }, "undecided 3 [] [checks.porcupine is 0%]"},
		"a high watermark lost":  {nil, truncated, "undecided 3 [] [checks.porcupine is 0%]"},
		"and porcupine stops":    {all, truncated, "undecided 3 [] [undecided]"},
		"loss is permitted":      {[]string{everyPartition, producer + "acks=1"}, lose(1), "violated 4 [configuration] [violated]"},
		"duplicates are permitted": {
			[]string{everyPartition, producer + "enable.idempotence=false"}, second, "linearizable 4 [] [linearizable linearizable]",
		},
	} {
		l := decide(t, c.changes, c.flaw).Linearizability
		var blames []reports.Blame
		for _, check := range l.Others {
			if check.Status == reports.CheckViolated {
				blames = append(blames, check.Blame)
			}
		}
		var porcupine []string
		for _, p := range l.Porcupine {
			porcupine = append(porcupine, string(p.Status))
		}
		if l.NoPorcupine != "" {
			porcupine = append(porcupine, l.NoPorcupine)
		}
		unexplained := l.Status != reports.CheckPassed && l.Why == ""
		if got := fmt.Sprintf("%s %d %v %v", l.Status, l.Records, blames, porcupine); got != c.want || unexplained {
			t.Errorf("%s: %s, want %s: %+v", name, got, c.want, l)
		}
	}
}

// Goal: a run without records has checked nothing, and a sample that ended early says so.
func TestLittleWasChecked(t *testing.T) {
	res := decide(t, nil, func(s *scripted) {
		d := decision{Run: &s.run, result: new(reports.Result), log: new(lin.Report)}
		d.reportLinearizability()
		if l := d.result.Linearizability; l.Status != reports.CheckNotRun {
			t.Errorf("no records: %+v", l)
		}
		if status, _ := d.concludeSample(history.At(0, 0), &lin.WindowResult{Operations: 2, Accepted: 1}); status != reports.CheckUndecided {
			t.Errorf("a check that ended at a hole is %s", status)
		}
		if check := d.checkPartition(lin.PartitionLoss{Drained: true, Lost: 1}); check.Status != reports.CheckViolated {
			t.Errorf("a loss without a finding: %+v", check)
		}
		at := history.At(0, 1)
		s.Checkers.Samples = []history.Sample{{Recorder: s.Checkers.Log.Current().Sample(at, lin.WindowConfig{OperationsMax: 2}), Partition: at}}
		s.Write(1)
		s.Write(1)
	})
	if p := res.Linearizability.Porcupine[0]; !p.Partial || p.Status != reports.CheckPassed || p.Why != "the sample ends at offset 1" {
		t.Errorf("%+v", p)
	}
}

// Goal: the streaming checker's finding links to porcupine's picture of the same partition, and no other finding does.
func TestFindingsLinkToThePicture(t *testing.T) {
	res := decide(t, []string{everyPartition}, func(s *scripted) {
		lose(1)(s)
		s.Corrupt(0, history.At(0, 1), 0, "garbage")
		s.inside.violations = Violations{[]reports.Finding{{Kind: "x", Partition: "orders-0"}}, 1, true}
	})
	if len(res.Anomalies) != 4 || res.AnomaliesTotal != 4 {
		t.Fatalf("%d findings: %+v", res.AnomaliesTotal, res.Anomalies)
	}
	for _, a := range res.Anomalies {
		if linked := res.Pictures[a.Picture] != nil; linked != (a.Kind == "lost-ack") {
			t.Errorf("%+v", a)
		}
	}
}

// Goal: several clusters have the gravest conclusion of any, in either order, and the sum of what was checked.
func TestLinearizabilityOfClusters(t *testing.T) {
	for _, pair := range [][2]reports.CheckStatus{
		{reports.CheckViolated, reports.CheckUndecided}, {reports.CheckUndecided, reports.CheckPassed},
		{reports.CheckPassed, reports.CheckNotRun},
	} {
		graver := reports.Linearizability{Status: pair[0], Why: "graver", Records: 1, Partitions: 1, Porcupine: []reports.PorcupineCheck{{}}}
		other := reports.Linearizability{Status: pair[1], Records: 2, Partitions: 3, Others: []reports.PartitionCheck{{}}, NoPorcupine: "none"}
		want := graver
		want.Records, want.Partitions, want.Others = 3, 4, other.Others
		for _, order := range [][2]*reports.Linearizability{{&graver, &other}, {&other, &graver}} {
			var all reports.Linearizability
			addLinearizability(&all, order[0])
			addLinearizability(&all, order[1])
			if !reflect.DeepEqual(all, want) {
				t.Errorf("%+v, want %+v", all, want)
			}
		}
	}
}

// Goal: porcupine's doubt makes a run inconclusive, unless no final read was possible. Its finding is a bug only if the guarantee applies.
func TestWhatCountsOfASample(t *testing.T) {
	gone := func(d *decision, _ history.Sample) { d.History.Partition(history.At(0, 0)).Gone = true }
	for name, c := range map[string]struct {
		change func(*decision, history.Sample)
		doubts int
	}{
		"no final read":      {func(*decision, history.Sample) {}, 1},
		"interrupted":        {func(d *decision, _ history.Sample) { d.Partial = true }, 0},
		"no replica is left": {gone, 0},
		"another doubt":      {func(d *decision, s history.Sample) { gone(d, s); s.HighWatermark(0, 0, 0, true, 1) }, 1},
		"a withdrawn guarantee": {func(d *decision, s history.Sample) {
			d.History.Guarantees = nil
			s.ReadBatch(8, 2, 1, lin.NewBatchID(0, 1), 0, 1)
		}, 0},
	} {
		s := &scripted{Script: historytest.New(t)}
		window(1, false)(s)
		d := &decision{Run: &Run{History: s.History}, result: new(reports.Result), log: new(lin.Report)}
		c.change(d, s.Checkers.Samples[0])
		check := d.checkSample(s.Checkers.Samples[0], 0)
		if len(d.doubts) != c.doubts || d.result.AnomaliesTotal > 0 || (check.Picture != "") != (len(d.permitted) > 0) || check.Partial {
			t.Errorf("%s: %v, %v, %+v", name, d.doubts, d.result.Anomalies, check)
		}
	}
}
