package mirror

import "testing"

// Goal: losses, skips and repeats are counted by record id, also when the mirror has copied a record twice.
func TestCount(t *testing.T) {
	h := history{acknowledged: idSet{0: true, 1: true, 2: true, 3: true, 4: true}, received: idSet{0: true, 1: true}}
	for offset, id := range []recordID{0, 1, 2, 3, 3} {
		h.copies = append(h.copies, copiedRecord{id: id, offset: int64(offset)})
	}
	for _, c := range []struct {
		resume             offsets
		readAgain, skipped int64
	}{
		{resume: nil, readAgain: 3},
		{resume: offsets{0: 1}, readAgain: 2},
		{resume: offsets{0: 4}, skipped: 1},
	} {
		want := counts{Acknowledged: 5, Lost: 1, CopiedAgain: 1, ReadAgain: c.readAgain, Skipped: c.skipped}
		if got := h.count(c.resume); got != want {
			t.Errorf("from %v: got %+v, want %+v", c.resume, got, want)
		}
	}
}
