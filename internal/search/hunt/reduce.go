package hunt

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/scenarios/shrink"
)

// outageTolerance is the share of the longest outage that a smaller schedule must keep to stand for it.
const outageTolerance = 0.95

// example is a schedule that has a finding.
type example struct {
	signature shrink.Signature
	plan      schedule
}

// reduceFindings reduces each new finding, and those that turn up meanwhile.
func (k *searcher) reduceFindings() error {
	for len(k.pending) > 0 {
		e := k.pending[0]
		k.pending = k.pending[1:]
		err := k.reduce(e.plan, func(t *Trial) bool {
			_, same := e.signature.Find(t.Failures)
			return same
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// reduce removes the faults that a result does not need, and then rounds the times of the rest. It changes nothing but
// the schedule, and takes about two runs for each fault. Its runs are recorded like all others, and the report picks
// the smallest.
func (k *searcher) reduce(best schedule, keeps func(*Trial) bool) error {
	var failed error
	try := func(faults []fault) bool {
		if failed != nil || !k.hunt.withinBudget(faults) {
			return false
		}
		c, err := k.hunt.load(best.with(faults))
		if err != nil {
			return false
		}
		t, err := k.run(c, true)
		if failed = err; err != nil || !keeps(&t) {
			return false
		}
		best.faults = faults
		return true
	}
	removeEach := func(size int) (removed bool) {
		for end := len(best.faults); end > 0; end -= size {
			if from := max(0, end-size); end-from < len(best.faults) {
				removed = try(slices.Delete(slices.Clone(best.faults), from, end)) || removed
			}
		}
		return removed
	}
	for size := (len(best.faults) + 1) / 2; size > 1; size /= 2 {
		removeEach(size)
	}
	for removeEach(1) { // a fault may have been needed only for one that is gone now
	}
	for _, unit := range []time.Duration{time.Second, 100 * time.Millisecond} {
		if rounded, changed := roundTimes(best.faults, unit); !changed || try(rounded) {
			break
		}
	}
	return failed
}

func roundTimes(faults []fault, unit time.Duration) (rounded []fault, changed bool) {
	for _, f := range faults {
		at, end := f.event.At, f.end()
		f.event.At = max(unit, at.Round(unit))
		f.setLength(max(unit, end.Round(unit)-f.event.At))
		rounded, changed = append(rounded, f), changed || f.event.At != at || f.end() != end
	}
	return rounded, changed
}
