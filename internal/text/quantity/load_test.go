package quantity

import (
	"math"
	"strings"
	"testing"
)

// Goal: a load is read as people write it. A month has 730 hours, as on a cloud's bill.
func TestParseLoad(t *testing.T) {
	for text, want := range map[string]Load{
		"50MB/s": {Bytes: 50e6}, "50 MiB/s": {Bytes: 50 << 20}, "50MBps": {Bytes: 50e6}, "400Mbit/s": {Bytes: 50e6}, "400Mbps": {Bytes: 50e6},
		"400Mbit": {Bytes: 50e6}, "8.64TB/day": {Bytes: 100e6}, "3.6 GB per hour": {Bytes: 1e6}, "26.28TB/month": {Bytes: 10e6},
		"31.536 TB a year": {Bytes: 1e6}, "5000B/s": {Bytes: 5000}, "500bytes/s": {Bytes: 500}, "500B/s": {Bytes: 500},
		"2.75 gigabytes per second": {Bytes: 2.75e9}, "8 Megabits/s": {Bytes: 1e6},
		"2K/s": {Records: 2e3}, "2 thousand/s": {Records: 2e3}, "2 million/s": {Records: 2e6}, "2G/s": {Records: 2e9},
		"2 billion/s": {Records: 2e9}, "2bn/s": {Records: 2e9}, "2Bn/s": {Records: 2e9}, "2 trillion/s": {Records: 2e12},
		"2B events/s": {Records: 2e9}, " 50MB/s ": {Bytes: 50e6},
		"20000/s": {Records: 20000}, "20k/s": {Records: 20000}, "1M/s": {Records: 1e6}, "5000 msg/s": {Records: 5000}, "5000rps": {Records: 5000},
		"864M/day": {Records: 1e4}, "8.64bn/day": {Records: 1e5}, "8.64B events/day": {Records: 1e5}, "8.64 trillion a day": {Records: 1e8},
	} {
		if got, problem := ParseLoad(text); problem != nil || math.Abs(got.Bytes-want.Bytes)+math.Abs(got.Records-want.Records) > 0.01 {
			t.Errorf("%q: got %v and %v, want %v", text, got, problem, want)
		}
	}
}

// Goal: a load with two readings is refused with both.
func TestAmbiguousLoad(t *testing.T) {
	for text, want := range map[string]string{
		"1B/day": "1bn/day for billions of records, or 1bytes/day", "2.5b per day": "2.5bn per day", "50mbps": "50MB/s for bytes, or 50Mbit/s",
		"50mb/s": "50MB/s for bytes", "2tb/day": "2TB/day for bytes", "50,000/s": "50000 or 50", "1GB/fortnight": "unit of time",
		"1,500MB/s": "1500",
		"5000":      "its units", "0/s": "above zero", "0MB/s": "above zero", "-1MB/s": "above zero", "fast": "its units", "": "its units",
	} {
		if _, problem := ParseLoad(text); problem == nil || !strings.Contains(problem.Message, want) {
			t.Errorf("%q: got %v, want %q", text, problem, want)
		}
	}
}
