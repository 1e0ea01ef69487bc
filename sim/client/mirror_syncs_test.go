package client

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// Goal: the largest errors are those measured with the class OffsetSyncStore of Apache Kafka 4.2.0.
func TestTranslationErrorGrowsWithTheDistance(t *testing.T) {
	for _, c := range []struct{ spacing, behind, largest int64 }{
		{1, 0, 0}, {1, 100, 126}, {1, 1000, 1022}, {101, 100, 99}, {101, 1000, 1614},
	} {
		var store *syncStore
		var largest int64
		for head := range int64(50_000) {
			if head%c.spacing == 0 {
				store = store.with(offsetSync{head, head})
			}
			if translated, ok := store.translate(head - c.behind); ok {
				largest = max(largest, head-c.behind-translated)
			}
		}
		if largest != c.largest {
			t.Errorf("%+v: the largest error is %d", c, largest)
		}
	}
}

func TestTranslationNeverSkips(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const shift = 7
		var store *syncStore
		var head int64
		for _, gap := range rapid.SliceOfN(rapid.Int64Range(1, 500), 1, 200).Draw(t, "gaps") {
			store = store.with(offsetSync{head, head + shift})
			head += gap
		}
		committed := rapid.Int64Range(0, head).Draw(t, "committed")
		if translated, ok := store.translate(committed); !ok || translated > committed+shift {
			t.Fatalf("%d became %d, %t", committed, translated, ok)
		}
	})
}

// Goal: a sync is due at the first record, every 101 records, and after a gap in the source.
func TestWhenASyncIsDue(t *testing.T) {
	p := mirroredPartition{last: noSync, syncedTarget: -1}
	var due []int64
	for target := range int64(300) {
		if p.copied(offsetSync{target + target/250, target}, 100) {
			due = append(due, target)
		}
	}
	if diff := cmp.Diff([]int64{0, 101, 202, 250}, due); diff != "" {
		t.Error(diff)
	}
}
