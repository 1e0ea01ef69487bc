package quantity

import (
	"strconv"
	"time"
)

// Unit is one suffix and its factor.
type Unit struct {
	Suffix string
	Factor int64
}

// The tables that several programs share, in nanoseconds and in bytes.
var (
	Durations = []Unit{
		{"ns", 1}, {"us", 1e3}, {"µs", 1e3}, {"ms", 1e6}, {"s", 1e9}, {"m", 60e9}, {"h", 3600e9}, {"d", 24 * 3600e9},
	}
	Sizes = []Unit{
		{"B", 1}, {"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}, {"TiB", 1 << 40}, {"PiB", 1 << 50},
		{"kB", 1e3}, {"MB", 1e6}, {"GB", 1e9}, {"TB", 1e12},
	}
)

// ParseDuration reads a duration such as 1500us, 1m30s, 1min, 36 hours or 10d.
func ParseDuration(text string) (time.Duration, error) {
	value, problem := Duration(text)
	return value, problem.Err()
}

// ParseSize reads a number of bytes such as 100B, 16KiB, 1Gi or 1.5 GB.
func ParseSize(text string) (int64, error) {
	value, problem := Size(text)
	return value, problem.Err()
}

// Format writes a number in the largest unit that divides it.
func Format(value int64, units []Unit) string {
	best := units[0]
	for _, u := range units {
		if u.Factor > best.Factor && value%u.Factor == 0 && value != 0 {
			best = u
		}
	}
	return strconv.FormatInt(value/best.Factor, 10) + best.Suffix
}
