package program

import (
	"testing"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/reports"
)

// connectToBoth connects one process to two clusters, whose topics have the same names and ids.
func connectToBoth(t *testing.T, work ...Work) (a, b *peer) {
	first := newPlay(t, Config{Clusters: []Cluster{{Name: "A"}, {Name: "B"}}, Work: work})
	second := *first
	second.cluster = 1
	second.logs = map[string][]record.Batch{"in": nil, "out": nil}
	process := first.Process("program-1")
	return first.connect(process), second.connect(process)
}

// Goal: neither a record nor an abort in one cluster hides a loss in another, where the producer has the same id.
func TestClustersDoNotHideLoss(t *testing.T) {
	a, b := connectToBoth(t)
	for _, c := range []*peer{a, b} {
		c.producer = 7
		c.txn = true
		c.produce("x")
	}
	a.endTransaction(false)
	a.mark(false)
	b.endTransaction(true)
	b.logs["out"] = nil
	b.readInto(b.Checker)
	if r := a.finish(); findingsOf(r) != "lost 1 fail" {
		t.Error(reports.ProgramText(r))
	}
}

// Goal: a result counts only in the cluster that the work names.
func TestWorkBetweenClusters(t *testing.T) {
	a, b := connectToBoth(t, Work{From: "A/in", To: "B/out", Match: byValue})
	a.fill("x", "y", "z")
	a.join("copier", 1)
	a.fetch(0, 3)
	b.produce("x", "z")
	a.produce("y")
	a.commit("copier", 3)
	b.readInto(b.Checker)
	if r := a.finish(); r.Verdict() != reports.Fail || *r.Work[0].Done != 2 || *r.Work[0].Missing != 1 {
		t.Error(reports.ProgramText(r))
	}
}
