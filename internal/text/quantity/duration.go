package quantity

import (
	"math"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
)

var timeUnits = []struct {
	length time.Duration
	names  []string
}{
	{time.Nanosecond, []string{"ns", "nsec", "nano", "nanosecond"}},
	{time.Microsecond, []string{"us", "µs", "μs", "usec", "micro", "microsecond"}},
	{time.Millisecond, []string{"ms", "msec", "milli", "millisecond"}},
	{time.Second, []string{"s", "sec", "second"}},
	{time.Minute, []string{"m", "min", "minute"}},
	{time.Hour, []string{"h", "hr", "hour"}},
	{24 * time.Hour, []string{"d", "day"}},
	{7 * 24 * time.Hour, []string{"w", "wk", "week"}},
}

// timeUnit returns the length of a unit of time, or 0. A capital M may be months, and is none.
func timeUnit(name string) time.Duration {
	if name == "M" {
		return 0
	}
	name = strings.TrimSuffix(strings.ToLower(name), ".")
	for _, u := range timeUnits {
		if slices.Contains(u.names, name) || len(name) > 2 && slices.Contains(u.names[1:], strings.TrimSuffix(name, "s")) {
			return u.length
		}
	}
	return 0
}

var (
	clockTime = regexp.MustCompile(`^([0-9]+):([0-5][0-9])(?::([0-5][0-9](?:\.[0-9]+)?))?$`)
	isoPeriod = regexp.MustCompile(`^P([0-9]+[DW])?(?:T((?:[0-9.]+[HMS])+))?$`)
)

const notADuration = "not a duration; write it like 1500us, 30s or 1m30s"

// Duration reads 30s, 1.5 min, 3 seconds, 1m30s, 01:30:00 and PT30S. Only zero needs no unit.
func Duration(text string) (time.Duration, *Problem) {
	text = clean(text)
	if parts := isoPeriod.FindStringSubmatch(text); parts != nil {
		text = strings.ToLower(parts[1] + parts[2])
	} else if parts := clockTime.FindStringSubmatch(text); parts != nil && parts[3] == "" {
		return 0, problemf("%s is ambiguous: write %sm%ss or %[2]sh%[3]sm", text, parts[1], parts[2])
	} else if parts != nil {
		text = parts[1] + "h" + parts[2] + "m" + parts[3] + "s"
	}
	rest, negative := strings.CutPrefix(text, "-")
	total, problem := sumOfParts(rest)
	if problem != nil {
		return 0, problem
	}
	nanos, ok := exact(total)
	if !ok {
		return 0, problemf("a duration is a whole number of nanoseconds, and less than 292 years")
	}
	if negative {
		nanos = -nanos
	}
	return time.Duration(nanos), nil
}

// sumOfParts adds parts such as 1h 30m, whose units must get smaller.
func sumOfParts(text string) (*big.Rat, *Problem) {
	total, previous := new(big.Rat), time.Duration(math.MaxInt64)
	for rest := text; ; {
		value, after, problem := cutNumber(rest, pointIsDecimal)
		if problem != nil {
			return nil, problem
		}
		if value == nil || value.Sign() < 0 {
			return nil, problemf(notADuration)
		}
		name := after
		if end := strings.IndexFunc(after, unicode.IsDigit); end >= 0 {
			name = after[:end]
		}
		first := rest == text
		rest, name = after[len(name):], strings.TrimSpace(name)
		unit := timeUnit(name)
		switch {
		case name == "" && first && value.Sign() == 0:
			return total, nil
		case name == "":
			return nil, problemf("a duration needs a unit: ns, us, ms, s, m, h or d")
		case unit == 0:
			return nil, problemf("unknown unit %q in a duration; use ns, us, ms, s, m, h or d", name)
		case unit >= previous:
			return nil, problemf(notADuration)
		}
		total.Add(total, times(value, int64(unit)))
		if previous = unit; rest == "" {
			return total, nil
		}
	}
}
