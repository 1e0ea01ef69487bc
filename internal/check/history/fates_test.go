package history

import "testing"

// Goal: a truncation takes back the markers that are too old to be remembered singly. Only a cut within a block leaves a doubt.
func TestFatesOfALongTruncation(t *testing.T) {
	const end = 100 * recentMax // every second offset is a marker
	for kept, doubt := range map[int64]int64{0: 0, 100: 99, 80 * recentMax: 0, end - 100: 0} {
		var f fates
		for offset := int64(0); offset < end; offset += 2 {
			f.add(delivered, Offsets{offset, offset + 1})
			f.add(marker, Offsets{offset + 1, offset + 2})
		}
		f.truncate(Offsets{kept, end}, 0)
		if f.count[delivered] != kept/2 || f.count[marker] != kept/2 || f.doubt != doubt {
			t.Errorf("of %d offsets: %v, with a doubt of %d", kept, f.count, f.doubt)
		}
		f.truncate(Offsets{0, kept}, 0)
		if f.count != [fateCount]int64{} {
			t.Errorf("of %d offsets, %v outlast a second truncation", kept, f.count)
		}
	}
}
