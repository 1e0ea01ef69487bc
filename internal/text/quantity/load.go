package quantity

import (
	"regexp"
	"strings"
	"time"
)

// Load is what producers write in a second. One of its rates is zero.
type Load struct{ Bytes, Records float64 }

var (
	// In English, 1B is also a billion.
	bytesOrBillions = regexp.MustCompile(`^([0-9]{1,3}(?:[.,][0-9]{1,2})?) ?[bB]$`)
	// People write mbps for both megabits and megabytes.
	lowerCaseBits = regexp.MustCompile(`[0-9 ][kmgt]b$`)
)

// ParseLoad reads bytes or records in any unit of time: 50MB/s, 400Mbps, 30TB/month, 20000/s or 1bn/day.
func ParseLoad(text string) (Load, *Problem) {
	wrong := problemf("must be a rate above zero with its units, such as 50MB/s, 400Mbit/s, 30TB/month, 20000/s or 1bn/day")
	text = clean(text)
	amount, per, problem := cutPeriod(text)
	if problem != nil {
		return Load{}, problem
	}
	period := "/s"
	if perSign.MatchString(text) {
		period = text[len(amount):]
	}
	count := eventWords.ReplaceAllString(amount, "")
	isBytesASecond := per == time.Second && count == amount // no cluster gets billions of records in a second
	if parts := bytesOrBillions.FindStringSubmatch(count); parts != nil && !isBytesASecond {
		count = parts[1] + "bn"
		if parts[0] == amount {
			return Load{}, problemf("%s is ambiguous: write %s%s for billions of records, or %sbytes%[3]s for bytes", text, count, period, parts[1])
		}
	}
	if lowerCaseBits.MatchString(amount) {
		prefixed := strings.ToUpper(strings.TrimSuffix(amount, "b"))
		return Load{}, problemf("%s is ambiguous: write %sB%s for bytes, or %[2]sbit%[3]s for bits", text, prefixed, period)
	}
	var load Load
	if IsByteRate(text) {
		load.Bytes, problem = bytesASecond(amount, per)
	} else if per > 0 {
		load.Records, problem = recordsASecond(count, per)
	}
	if problem == nil && load.Bytes+load.Records <= 0 {
		return Load{}, wrong
	}
	return load, problem
}

// bytesASecond takes an amount without a period for a bandwidth, such as 400Mbit.
func bytesASecond(amount string, per time.Duration) (float64, *Problem) {
	bits, problem := bitsOf(amount, false)
	if problem != nil {
		return 0, problem
	}
	if per == 0 {
		per = time.Second
	}
	value, _ := bits.Float64()
	return value / 8 / per.Seconds(), nil
}

// recordsASecond returns 0 for what is not a count.
func recordsASecond(count string, per time.Duration) (float64, *Problem) {
	number, name, problem := cutNumber(count, pointIsAmbiguous)
	if number == nil {
		return 0, problem
	}
	value, _ := times(number, multipliers[name]).Float64()
	return value / per.Seconds(), nil
}
