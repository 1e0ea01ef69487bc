package ops

import "testing"

// Goal: a retention that could be an age or a size is an age. 30m is never 30 MB.
func TestRetentionIsAnAgeOrASize(t *testing.T) {
	for text, want := range map[string]struct{ millis, bytes int64 }{
		"30m": {millis: 1_800_000}, "30min": {millis: 1_800_000}, "30MB": {bytes: 30e6}, "1Gi": {bytes: 1 << 30},
	} {
		if got, err := (Lifetime{}).WithRetention(text); err != nil || got.millis != want.millis || got.bytes != want.bytes {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
	for _, text := range []string{"30M", "0B", "soon"} {
		if got, err := (Lifetime{}).WithRetention(text); err == nil {
			t.Errorf("%s is read as %+v", text, got)
		}
	}
}
