package quantity

import (
	"fmt"
	"strings"
	"testing"
)

// Goal: each spelling has its one value, and each ambiguous or wrong one a message that says so.
// A wanted text that begins with ! is part of that message.
func TestSpellings(t *testing.T) {
	checkAll(t, Count, map[string]string{
		"5000": "5000", "5_000": "5000", "5k": "5000", "1.5M": "1500000", "1e6": "1000000", "1,000,000": "1000000", "1.000.000": "1000000",
		"5 000": "5000", "5\u202f000": "5000", "5'000": "5000", "3.0": "3", "010": "10", "-1": "-1", "+2": "2", "9223372036854775807": "9223372036854775807",
		"5,000": "!the comma may separate thousands or decimals; write 5000 or 5", "5.000": "!the point may separate", "1.5": "!not a whole", "5m": "!not a whole",
		"1,00,000": "!not a number", "1,000.000,5": "!mixes", "9223372036854775808": "!not a whole", "": "!not a whole", "0x10": "!not a whole",
	})
	checkAll(t, Duration, map[string]string{
		"1.5 min": "1m30s", "3 seconds": "3s", "1 Second": "1s", "2mins": "2m0s", "7d": "168h0m0s", "1w": "168h0m0s", "1m 30s": "1m30s", "-1h0m1.5s": "-1h0m1.5s",
		"1.250s": "1.25s", "1,5s": "1.5s", "0,250s": "250ms", ".5s": "500ms", "250μs": "250µs", "5 MS": "5ms", "10 millis": "10ms", "0": "0s", "PT1M30S": "1m30s",
		"00:01:30": "1m30s", "3\u00a0s": "3s", "1,500ms": "!write 1500ms or 1.5ms", "1:30": "!write 1m30s or 1h30m", "30": "!needs a unit", "1m30": "!needs a unit",
		"30s1m": "!not a duration", "5M": "!unknown unit", "0.1ns": "!whole number of nanoseconds", "200000000h": "!292 years", "P": "!not a duration", "--1s": "!not a duration",
	})
	checkAll(t, Size, map[string]string{
		"1KB": "1000", "1kb": "1000", "1k": "1000", "1Ki": "1024", "1 KiB": "1024", "1kib": "1024", "100 bytes": "100", "8Gi": "8589934592", "1.1KiB": "1126",
		"1.024kB": "1024", "0": "0", "100": "!needs a unit", "1Mbit": "!unknown unit", "1,024B": "!ambiguous", "0.1B": "!at least one byte", "9000PiB": "!less than",
	})
	checkAll(t, Bandwidth, map[string]string{
		"10Gbps": "10000000000", "10 gbps": "10000000000", "5Gbit": "5000000000", "1Gbit/s": "1000000000", "100Mb/s": "100000000", "100MB/s": "800000000",
		"100MBps": "800000000", "100MB": "800000000", "1MiB/sec": "8388608", "60MB/min": "8000000", "1Mi": "8388608", "0": "0", "0B": "0",
		"100mb/s": "!write 100MB/s for bytes or 100Mbit for bits", "10G": "!ambiguous", "100": "!needs a unit", "1Gbaud": "!unknown unit",
	})
	checkAll(t, ParseRate, map[string]string{
		"5k/s": "{5000 1s}", "5_000/s": "{5000 1s}", "5000/sec": "{5000 1s}", "5000 / s": "{5000 1s}", "5k msg/s": "{5000 1s}", "5000 records per second": "{5000 1s}",
		"5000rps": "{5000 1s}", "120/min": "{120 1m0s}", "0.5/s": "{30 1m0s}", "10/100ms": "{100 1s}", "1M/day": "{41667 1h0m0s}", "0": "{0 1s}",
		"5,000/s": "!write 5000/s or 5/s", "5.000/s": "!write 5000/s or 5/s", "100": "!unit of time", "5m/s": "!not a rate", "-1/s": "!from 1/h", "1/0s": "!unit of time",
	})
	checkAll(t, Percent, map[string]string{"1%": "10000", "0,5 %": "5000", "0": "0", "0.5": "!needs a % sign", "0.00001%": "!four decimals"})
	for text, want := range map[string]bool{"1MB/s": true, "8Mbps": true, "1Mi/s": true, "1M/s": false, "5k/s": false, "5000/s": false} {
		if IsByteRate(text) != want {
			t.Errorf("IsByteRate(%q) is %v", text, !want)
		}
	}
}

func checkAll[T any](t *testing.T, parse func(string) (T, *Problem), cases map[string]string) {
	t.Helper()
	for text, want := range cases {
		value, problem := parse(text)
		part, fails := strings.CutPrefix(want, "!")
		if fails != (problem != nil) || fails && !strings.Contains(problem.Message, part) || !fails && fmt.Sprint(value) != want {
			t.Errorf("%q is %v, %v; want %s", text, value, problem, want)
		}
	}
}

// Goal: no text makes a parser panic, and a rate is always one that the simulator can run.
func FuzzQuantities(f *testing.F) {
	for _, text := range []string{"1,000.5k/s", "1h 30m", "10Gbps", "1e99/1e-9s", "PT1.5S"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		_, _ = Count(text)
		_, _ = Duration(text)
		_, _ = Size(text)
		_, _ = Bandwidth(text)
		_, _ = Percent(text)
		if r, problem := ParseRate(text); problem == nil && (r.Count < 0 || r.Count > RateCountMax || 3600e9%r.Per != 0) {
			t.Errorf("%q is %v", text, r)
		}
	})
}
