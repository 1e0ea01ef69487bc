package quantity

import (
	"cmp"
	"math/big"
	"regexp"
	"strings"
	"time"
)

// Rate is Count events every Per, which is a second, a minute or an hour.
type Rate struct {
	Count int64
	Per   time.Duration
}

// RateCountMax is the largest Count of a Rate.
const RateCountMax = 1_000_000_000

const rateExamples = "write it like 5000/s, 5k/s, 90/m or 1MB/s"

var (
	perSign    = regexp.MustCompile(`/|(?i) (?:per|an?) `)
	perSecond  = regexp.MustCompile(`(?i)^(.*?)(?:(b)ps|[remtq]ps|hz)$`)
	eventWords = regexp.MustCompile(`(?i) ?(?:records?|recs?|messages?|msgs?|events?|requests?|reqs?|ops)$`)
)

// longPeriods are units of a rate, but not of a duration. A month has 730 hours, as on a cloud's bill.
var longPeriods = map[string]time.Duration{
	"month": 730 * time.Hour, "mo": 730 * time.Hour, "year": 8760 * time.Hour, "yr": 8760 * time.Hour,
}

// cutPeriod splits 5000/s, 90 per minute, 10/100ms and 10Gbps. The period is 0 if the text has none.
func cutPeriod(text string) (amount string, per time.Duration, problem *Problem) {
	at := perSign.FindStringIndex(text)
	if at == nil {
		if parts := perSecond.FindStringSubmatch(text); parts != nil {
			return strings.TrimSpace(parts[1] + parts[2]), time.Second, nil
		}
		return text, 0, nil
	}
	amount, period := strings.TrimSpace(text[:at[0]]), strings.TrimSpace(text[at[1]:])
	per = cmp.Or(timeUnit(period), longPeriods[strings.ToLower(period)])
	if per == 0 {
		per, _ = Duration(period)
	}
	if per <= 0 {
		return "", 0, &Problem{"unknown unit of time after the slash; use s, m or h", amount + "/s"}
	}
	return amount, per, nil
}

// IsByteRate reports whether a rate is written in bytes or bits, as 1MB/s is.
func IsByteRate(text string) bool {
	amount, _, _ := cutPeriod(clean(text))
	_, name, _ := cutNumber(amount, pointIsDecimal)
	_, word, known := cutDataUnit(name)
	return known && (word != "" || strings.HasSuffix(name, "i"))
}

// ParseRate reads 5000/s, 5k/s, 0.5/sec, 90 per minute, 5000 msg/s and 5000rps.
func ParseRate(text string) (Rate, *Problem) {
	if _, _, problem := cutNumber(clean(text), pointIsAmbiguous); problem != nil {
		return Rate{}, problem // its two readings are whole rates
	}
	amount, per, problem := cutPeriod(clean(text))
	if problem != nil {
		return Rate{}, problem
	}
	value, name, _ := cutNumber(eventWords.ReplaceAllString(amount, ""), pointIsAmbiguous)
	factor, known := multipliers[name]
	switch {
	case value == nil || !known:
		return Rate{}, problemf("not a rate; %s", rateExamples)
	case per == 0 && value.Sign() == 0:
		return Rate{Per: time.Second}, nil
	case per == 0:
		return Rate{}, &Problem{"a rate needs a unit of time; " + rateExamples, amount + "/s"}
	}
	return RateOf(times(value, factor), per)
}

// RateOf returns the rate of count events in a period. It is exact if an hour has a whole number of them.
func RateOf(count *big.Rat, period time.Duration) (Rate, *Problem) {
	in := func(per time.Duration) *big.Rat {
		return new(big.Rat).Mul(count, big.NewRat(int64(per), int64(period)))
	}
	legal := func(n int64, ok bool) bool { return ok && n >= 0 && n <= RateCountMax }
	for _, per := range []time.Duration{period, time.Second, time.Minute, time.Hour} {
		if n, ok := exact(in(per)); legal(n, ok) && (per == time.Second || per == time.Minute || per == time.Hour) {
			return Rate{n, per}, nil
		}
	}
	for _, per := range []time.Duration{time.Hour, time.Second} {
		if n, ok := rounded(in(per)); legal(n, ok) {
			return Rate{n, per}, nil
		}
	}
	return Rate{}, problemf("a rate is zero, or from 1/h to %d/s", RateCountMax)
}
