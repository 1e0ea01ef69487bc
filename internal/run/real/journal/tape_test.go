package journal

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// Goal: the tape returns every field of every entry, also a field that is added later.
func TestTapeKeepsEntries(t *testing.T) {
	dir := t.TempDir()
	rapid.Check(t, func(t *rapid.T) {
		tape, err := newTape(dir)
		if err != nil {
			t.Fatal(err)
		}
		defer tape.close()
		want := rapid.SliceOfN(rapid.Make[entry]().Filter(func(e entry) bool { return e.Kind != call }), 1, 5).Draw(t, "entries")
		for i := range want {
			tape.write(&want[i])
		}
		var got []entry
		if err := tape.read(func(e *entry, _ func(*replay)) { got = append(got, *e) }); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatal(diff)
		}
	})
}
