package invariant

import "testing"

// Goal: old batches, of which only a summary is kept, are checked like recent ones.
func TestOldBatchesAreCompared(t *testing.T) {
	const mark = 3 * recentOffsets
	log := func(change func(*storedBatch)) []storedBatch {
		list := []storedBatch{stored(0, 10, 1, 7, 0, 0), stored(10, 10, 2, 7, 0, 10), stored(20, mark-20, 3, 7, 0, 20)}
		change(&list[1])
		return list
	}
	same := func(*storedBatch) {}
	gap := func(b *storedBatch) { *b = stored(10, 10, 2, 7, 0, 11) }
	for name, c := range map[string]struct {
		first, second func(*storedBatch)
		want          uint64
		rule          rule
	}{
		"equal":             {same, same, 0, ruleSameContents},
		"another batch":     {same, func(b *storedBatch) { *b = stored(10, 10, 9, 7, 0, 10) }, 1, ruleSameContents},
		"a wrong CRC":       {same, func(b *storedBatch) { b.bad = true }, 1, ruleSameContents},
		"a gap in sequence": {gap, gap, 2, ruleSequences}, // before the batch and behind it
	} {
		s, sides := newStage(nil), []contentSide{{mark: mark}, {mark: mark}}
		s.summarizeOldBatches(s.l, sides)
		for i, list := range [][]storedBatch{log(c.first), log(c.second)} {
			for k := range list {
				if !sides[i].old.take(&list[k]) {
					sides[i].stored = append(sides[i].stored, list[k])
				}
			}
		}
		if compared := s.sameContents(s.l, sides); compared != 6 || sides[0].old.count != 2 || s.total != c.want || s.perRule[c.rule] != c.want {
			t.Errorf("%s: %d batches compared, %d of them old: %v", name, compared, sides[0].old.count, s.Violations())
		}
	}
}
