package units_test

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/quantity"
	"github.com/windtunnel/windtunnel/units"
)

// Goal: a flag takes every spelling that a scenario file does, and keeps the value of those that Parse reads.
func TestFlagsHaveTheGrammarOfFiles(t *testing.T) {
	for text, want := range map[string]time.Duration{"1min": time.Minute, "1.5 hours": 90 * time.Minute, "PT30S": 30 * time.Second, "2w": 336 * time.Hour} {
		var flag quantity.DurationFlag
		if got, err := units.ParseDuration(text); got != want || err != nil || flag.Set(text) != nil || time.Duration(flag) != want {
			t.Errorf("%s: %s, as a flag %s, %v", text, got, &flag, err)
		}
	}
	if got, err := units.ParseSize("2Gi"); got != 2<<30 || err != nil {
		t.Errorf("2Gi: %d, %v", got, err)
	}
	for _, number := range []string{"0", "7", "-3", "1.5", "1.250", "0010"} {
		for _, u := range units.Durations {
			want, problem, _ := units.Parse(number+u.Suffix, units.Durations, "duration")
			if got, err := units.ParseDuration(number + u.Suffix); problem == "" && (int64(got) != want || err != nil) {
				t.Errorf("%s%s: %d, %v; want %d", number, u.Suffix, got, err, want)
			}
		}
		for _, u := range units.Sizes {
			want, problem, _ := units.Parse(number+u.Suffix, units.Sizes, "size")
			if got, err := units.ParseSize(number + u.Suffix); problem == "" && (got != want || err != nil) {
				t.Errorf("%s%s: %d, %v; want %d", number, u.Suffix, got, err, want)
			}
		}
	}
	for _, text := range []string{"", "5", "soon", "1:30", "1M"} {
		if got, err := units.ParseDuration(text); err == nil {
			t.Errorf("%q is read as %s", text, got)
		}
	}
}

func TestUnitsAreExact(t *testing.T) {
	for _, test := range []struct {
		text  string
		units []units.Unit
		want  int64
		ok    bool
	}{
		{"1500us", units.Durations, 1_500_000, true},
		{"0.5ms", units.Durations, 500_000, true},
		{"0.1ns", units.Durations, 0, false},
		{"-3m", units.Durations, -180e9, true},
		{"1m30s", units.Durations, 90e9, true},
		{"-1h0m1.5s", units.Durations, -3601_500_000_000, true},
		{"30s1m", units.Durations, 0, false},
		{"1m1m", units.Durations, 0, false},
		{"1m30", units.Durations, 0, false},
		{"200000h200000000000s9000000000000000000ns", units.Durations, 0, false},
		{"9223372036854775808ns", units.Durations, 0, false},
		{"200000000h", units.Durations, 0, false},
		{"1KiB", units.Sizes, 1024, true},
		{"1.5KiB", units.Sizes, 1536, true},
		{"5Gbit", []units.Unit{{Suffix: "Gbit", Factor: 1e9}}, 5e9, true},
		{"0", units.Durations, 0, true},
		{".5s", units.Durations, 0, false},
		{"s", units.Durations, 0, false},
	} {
		got, problem, _ := units.Parse(test.text, test.units, "duration")
		if got != test.want || (problem == "") != test.ok {
			t.Errorf("%s: %d, %q", test.text, got, problem)
		}
	}
}
