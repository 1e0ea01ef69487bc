package plural

import "testing"

// Goal: only one thing takes the singular, and thousands are separated whatever the sign.
func TestTexts(t *testing.T) {
	for _, c := range []struct{ got, want string }{
		{Of(0, "node"), "0 nodes"},
		{Of(1, "node"), "1 node"},
		{Of(1200, "node"), "1,200 nodes"},
		{Irregular(1, "batch", "batches"), "1 batch"},
		{Irregular(2, "batch", "batches"), "2 batches"},
		{Number(999), "999"},
		{Number(-100), "-100"},
		{Number(-1_234_567), "-1,234,567"},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}
