package extsort

import (
	"cmp"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

type entry struct{ key, added int32 }

func byKey(a, b entry) int { return cmp.Compare(a.key, b.key) }

// Goal: a sorter sorts whatever its buffer holds, keeps no more than that in memory, and can be read twice.
func TestSorter(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		o := Options{Capacity: rapid.IntRange(1, 20).Draw(t, "capacity"), Stable: rapid.Bool().Draw(t, "stable")}
		s := New(byKey, o).(*sorter[entry])
		defer s.Close()
		var want []entry
		for i, key := range rapid.SliceOf(rapid.Int32Range(0, 9)).Draw(t, "keys") {
			want = append(want, entry{key: key})
			if o.Stable {
				want[i].added = int32(i)
			}
			if s.Add(want[i]); len(s.buffer) >= o.Capacity {
				t.Fatalf("%d entries in memory", len(s.buffer))
			}
		}
		slices.SortStableFunc(want, byKey)
		for range 2 {
			if got := slices.Collect(s.Sorted()); s.Err() != nil || !slices.Equal(got, want) {
				t.Fatalf("got %v, %v", got, s.Err())
			}
		}
	})
}

// Goal: sorted input needs no merge, and a file that cannot be read is an error.
func TestSortedInputIsOneRun(t *testing.T) {
	s := New(byKey, Options{Capacity: 2}).(*sorter[entry])
	defer s.Close()
	for key := range int32(10) {
		s.Add(entry{key: key / 3})
	}
	if len(s.runs) != 1 {
		t.Errorf("%d runs", len(s.runs))
	}
	if err := s.file.Close(); err != nil {
		t.Fatal(err)
	}
	if got := slices.Collect(s.Sorted()); s.Err() == nil {
		t.Errorf("got %v without an error", got)
	}
}

func TestTheBufferHasRoomForTheExpectedEntries(t *testing.T) {
	for expected, want := range map[int]int{7: 7, 1000: 10} {
		if s := New(byKey, Options{Capacity: 10, Expected: expected}).(*sorter[entry]); cap(s.buffer) != want {
			t.Errorf("room for %d of %d entries, want %d", cap(s.buffer), expected, want)
		}
	}
}
