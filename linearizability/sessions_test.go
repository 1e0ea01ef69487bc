package linearizability

import "testing"

// Goal: after a restart, only the order between the old and the new process is free. Each process's own order is still
// checked, and so is a batch that was acknowledged before the restart. Both checkers agree.
func TestOrderAcrossARestart(t *testing.T) {
	old1, old2, new1, new2 := NewBatchID(0, 1), NewBatchID(0, 2), NewBatchID(0, 3), NewBatchID(0, 4)
	for name, c := range map[string]struct {
		log       []BatchID
		restarted BatchID // the first id of the new process
		acked     BatchID // before the restart
		healthy   bool
	}{
		"the old batches land late":     {[]BatchID{new1, old1, new2, old2}, new1, 0, true},
		"another producer restarts":     {[]BatchID{new1, old1, new2, old2}, NewBatchID(1, 3), 0, false},
		"the old process is reordered":  {[]BatchID{old2, new1, old1, new2}, new1, 0, false},
		"the new process is reordered":  {[]BatchID{new2, old1, old2, new1}, new1, 0, false},
		"an acknowledged batch is late": {[]BatchID{new1, old1, old2, new2}, new1, old1, false},
	} {
		checker := NewChecker(Config{Asserted: assertAll()})
		recorder := checker.Sample(testPartition, WindowConfig{})
		for _, id := range []BatchID{old1, old2, new1, new2} {
			if id == new1 {
				checker.Restarted(c.restarted)
			}
			outcome := call{kind: unknownCall, id: id}
			if id == c.acked {
				outcome = call{kind: ackCall, id: id, base: 1}
			}
			checker.apply([]call{{kind: invokeCall, id: id, count: 1, flag: true}, outcome})
		}
		checker.apply([]call{{kind: watermarkCall, base: 4, epoch: 1}})
		for offset, id := range c.log {
			checker.apply([]call{{kind: readCall, id: id, base: int64(offset), count: 1}})
		}
		streaming := checker.Finish().Findings.Total == 0
		windows := len(recorder.Check().Findings) == 0
		if streaming != c.healthy || windows != c.healthy {
			t.Errorf("%s: healthy is %v when streaming and %v in windows", name, streaming, windows)
		}
	}
}
