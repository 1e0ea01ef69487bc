package quantity

import (
	"testing"
	"time"
)

// Goal: durations have one style, which Duration reads back, and rounding never moves a value across its limit.
func TestDurationTexts(t *testing.T) {
	const ms = time.Millisecond
	for want, got := range map[string]string{
		"0 s":           SecondsText(0),
		"600 µs":        SecondsText(0.0006),
		"1 ms":          SecondsText(0.0009996),
		"2.5 ms":        SecondsText(0.0025),
		"340 ms":        SecondsText(0.34),
		"1 s":           SecondsText(0.9996),
		"25.7 s":        SecondsText(25.67),
		"-90 s":         SecondsText(-90),
		"1 min 40 s":    SecondsText(99.96),
		"2 min 5 s":     SecondsText(125.4),
		"1 h":           SecondsText(3599.7),
		"2 h 5 min":     SecondsText(7510),
		"3 min 8.9 s":   MomentText(188.9),
		"1 h 2 min 3 s": MomentText(3723),
		"15.3 s":        TextBeside(15_310*ms, 15_000*ms),
		"15.01 s":       TextBeside(15_010*ms, 15_000*ms),
		"1.24 s":        TextBeside(1240*ms, 1230*ms),
		"1.25 s":        TextBeside(1250*ms, 1250*ms),
		"20.01 ms":      TextBeside(20_010*time.Microsecond, 20*ms),
	} {
		if _, problem := Duration(got); got != want || problem != nil {
			t.Errorf("got %q, want %q; reading it back: %v", got, want, problem)
		}
	}
}
