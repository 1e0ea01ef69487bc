package program

import "testing"

// Goal: only a new batch that fills a gap in its own producer's epoch counts as made before a batch that was sent earlier.
func TestOvertakenBatch(t *testing.T) {
	p := &partition{sequences: []sentSequence{{sequenceNumber{7, 1, 5}, 0, 10}, {sequenceNumber{7, 1, 8}, 0, 20}}}
	for number, want := range map[sequenceNumber]uint64{
		{7, 1, 4}: 10, {7, 1, 5}: 0, {7, 1, 6}: 20, {7, 1, 9}: 0, {7, 2, 0}: 0, {8, 1, 0}: 0,
	} {
		if got := p.overtakenAt(number); got != want {
			t.Errorf("%+v: %d, want %d", number, got, want)
		}
	}
}
