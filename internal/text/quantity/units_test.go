package quantity_test

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

// Goal: a flag takes every spelling that a scenario file does, and reads each unit that Format writes.
func TestFlagsHaveTheGrammarOfFiles(t *testing.T) {
	for text, want := range map[string]time.Duration{"1min": time.Minute, "1.5 hours": 90 * time.Minute, "PT30S": 30 * time.Second, "2w": 336 * time.Hour} {
		var flag quantity.DurationFlag
		if got, err := quantity.ParseDuration(text); got != want || err != nil || flag.Set(text) != nil || time.Duration(flag) != want {
			t.Errorf("%s: %s, as a flag %s, %v", text, got, &flag, err)
		}
	}
	if got, err := quantity.ParseSize("2Gi"); got != 2<<30 || err != nil {
		t.Errorf("2Gi: %d, %v", got, err)
	}
	for _, u := range quantity.Durations {
		if got, err := quantity.ParseDuration(quantity.Format(7*u.Factor, quantity.Durations)); int64(got) != 7*u.Factor || err != nil {
			t.Errorf("7%s: %d, %v", u.Suffix, got, err)
		}
	}
	for _, u := range quantity.Sizes {
		if got, err := quantity.ParseSize(quantity.Format(7*u.Factor, quantity.Sizes)); got != 7*u.Factor || err != nil {
			t.Errorf("7%s: %d, %v", u.Suffix, got, err)
		}
	}
	for _, text := range []string{"", "5", "soon", "1:30", "1M"} {
		if got, err := quantity.ParseDuration(text); err == nil {
			t.Errorf("%q is read as %s", text, got)
		}
	}
}
