package textlayout

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Goal: a time keeps its unit, Wrap keeps a long path whole, and Fit never exceeds the width.
func TestWrapAndFit(t *testing.T) {
	const text = "stalled 9 s in infra/kafka.yaml:12"
	if diff := cmp.Diff([]string{"stalled", "9 s in", "infra/kafka.yaml:12"}, Wrap(text, 10)); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff([]string{"stalled", "9 s in", "infra/kafk", "a.yaml:12"}, Fit(text, 10)); diff != "" {
		t.Error(diff)
	}
}

// Goal: columns line up on the screen, whatever the colors and the width of the characters are.
func TestTable(t *testing.T) {
	rows := [][]string{{"topic", "lag", "state"}, {"注文", "7", "\x1b[31mstuck\x1b[0m"}, {"\x1b[1ma\x1b[0m", "1200", ""}}
	want := []string{"topic   lag  state", "注文      7  \x1b[31mstuck\x1b[0m", "\x1b[1ma\x1b[0m      1200"}
	if diff := cmp.Diff(want, Table(rows, func(column int) bool { return column == 1 })); diff != "" {
		t.Error(diff)
	}
}
