package journal

import (
	"path/filepath"
	"testing"

	"pgregory.net/rapid"

	lin "github.com/windtunnel/windtunnel/linearizability"
)

// Goal: slots keep what they were given, also after their pages have left the memory.
func TestSlots(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var file slotFile
		defer func() { _ = file.Close() }()
		s, want := newSlots(&file), map[int64]slot{}
		for range rapid.IntRange(1, 200).Draw(t, "steps") {
			offset := rapid.Int64Range(0, 11).Draw(t, "page")*pageSlots + rapid.SampledFrom([]int64{0, 1, pageSlots - 1}).Draw(t, "slot")
			if got := s.get(offset); got != want[offset] {
				t.Fatalf("offset %d has %v, want %v", offset, got, want[offset])
			}
			if rapid.Bool().Draw(t, "sets") {
				want[offset] = slot{lin.BatchID(rapid.Uint64().Draw(t, "id")), rapid.Bool().Draw(t, "committed")}
				s.set(offset, want[offset])
			}
		}
		for offset := range s.between(1, 12*pageSlots) {
			if s.get(offset) == want[offset] {
				delete(want, offset)
			}
		}
		if delete(want, 0); len(want) > 0 || len(s.resident) > residentPagesMax || file.err != nil {
			t.Fatalf("%d pages in memory, missing %v: %v", len(s.resident), want, file.err)
		}
	})
}

// Goal: a page that could not be stored is an error, and does not read as offsets without records.
func TestSlotsWithoutAFile(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	for _, variable := range []string{"TMPDIR", "TMP"} {
		t.Setenv(variable, missing)
	}
	var file slotFile
	s := newSlots(&file)
	for number := range int64(residentPagesMax + 1) {
		s.set(number*pageSlots, slot{id: 1})
	}
	if file.err == nil {
		t.Error("no error")
	}
}
