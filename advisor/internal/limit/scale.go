package limit

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

// scale reads and writes the values of one kind as whole numbers.
type scale struct {
	read  func(text string) (int64, bool)
	write func(int64) string
}

func ok(value int64, problem *quantity.Problem) (int64, bool) { return value, problem == nil }

func decimal(value, factor int64) string {
	return strconv.FormatFloat(float64(value)/float64(factor), 'f', -1, 64)
}

func writeMillis(n int64) string {
	if n > 1000 && n%1000 != 0 {
		return decimal(n, 1000) + "s"
	}
	return quantity.Format(n*int64(time.Millisecond), quantity.Durations)
}

var decimalSizes = []quantity.Unit{{Suffix: "B", Factor: 1}, {Suffix: "kB", Factor: 1e3}, {Suffix: "MB", Factor: 1e6}, {Suffix: "GB", Factor: 1e9}}

var bandwidths = []quantity.Unit{{Suffix: "bit", Factor: 1}, {Suffix: "kbit", Factor: 1e3}, {Suffix: "Mbit", Factor: 1e6}, {Suffix: "Gbit", Factor: 1e9}}

// scales are in the order in which they are tried.
var scales = []scale{
	{func(text string) (int64, bool) {
		n, err := strconv.ParseInt(text, 10, 64)
		return n, err == nil
	}, func(n int64) string { return strconv.FormatInt(n, 10) }},
	{func(text string) (int64, bool) { return quantity.Decimal(text, 100) }, func(n int64) string { return decimal(n, 100) }},
	{func(text string) (int64, bool) {
		n, is := ok(quantity.Percent(text))
		return n / 100, is && strings.HasSuffix(text, "%")
	}, func(n int64) string { return decimal(n, 100) + "%" }},
	{func(text string) (int64, bool) {
		d, problem := quantity.Duration(text)
		return d.Milliseconds(), problem == nil && d%time.Millisecond == 0
	}, writeMillis},
	{func(text string) (int64, bool) {
		d, problem := quantity.Duration(text)
		return d.Microseconds(), problem == nil
	}, func(n int64) string { return quantity.Format(n*int64(time.Microsecond), quantity.Durations) }},
	{func(text string) (int64, bool) {
		n, is := ok(quantity.Bandwidth(text))
		return n, is && strings.Contains(strings.ToLower(text), "bit") || is && strings.HasSuffix(text, "bps")
	}, func(n int64) string { return quantity.Format(n, bandwidths) }},
	{func(text string) (int64, bool) {
		n, is := ok(quantity.Size(strings.TrimSuffix(text, "/s")))
		return n, is && strings.HasSuffix(text, "/s") && quantity.IsByteRate(text)
	}, func(n int64) string { return quantity.Format(n, decimalSizes) + "/s" }},
	{ratePer(time.Second), func(n int64) string { return fmt.Sprint(n, "/s") }},
	{ratePer(time.Hour), func(n int64) string { return fmt.Sprint(n, "/h") }},
	{func(text string) (int64, bool) { return ok(quantity.Size(text)) }, func(n int64) string { return quantity.Format(n, decimalSizes) }},
}

// ratePer reads a rate that is a whole number of records in a period.
func ratePer(period time.Duration) func(string) (int64, bool) {
	return func(text string) (int64, bool) {
		rate, problem := quantity.ParseRate(text)
		if problem != nil || !strings.Contains(text, "/") {
			return 0, false
		}
		count := float64(rate.Count) * float64(period) / float64(rate.Per)
		return int64(count), count == math.Trunc(count)
	}
}

// scaleOf returns the first scale that reads both ends of a range.
func scaleOf(from, to string) (s scale, first, last int64, err error) {
	for _, s := range scales {
		first, readsFrom := s.read(from)
		last, readsTo := s.read(to)
		switch {
		case !readsFrom || !readsTo:
		case first == last:
			return s, 0, 0, fmt.Errorf("--from %s and --to %s are the same value", from, to)
		default:
			return s, first, last, nil
		}
	}
	return s, 0, 0, fmt.Errorf("--from %s and --to %s must be two values of one kind, with their units: "+
		"plain numbers, or values such as 10s, 500/s, 20MB, 1Gbit or 5%%", from, to)
}

// between returns a round value at a share of the way from one to another. It returns false if they are neighbours,
// or closer than precision. A range of more than a decade is divided by ratios.
func between(a, b int64, share float64) (int64, bool) {
	low, high := min(a, b), max(a, b)
	if high-low <= 1 || float64(high-low) <= precision*math.Abs(float64(high)) {
		return 0, false
	}
	exact := float64(a) + share*float64(b-a)
	if low > 0 && high > 10*low {
		exact = float64(a) * math.Pow(float64(b)/float64(a), share)
	}
	near := min(exact-float64(low), float64(high)-exact) / 4
	for unit := int64(1e15); unit > 1; unit /= 10 {
		if round := int64(math.Round(exact/float64(unit))) * unit; math.Abs(float64(round)-exact) <= near {
			return round, true
		}
	}
	return min(max(int64(math.Round(exact)), low+1), high-1), true
}
