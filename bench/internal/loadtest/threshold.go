package loadtest

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"time"
)

// Threshold is a limit in k6's notation, with what is needed to evaluate it again for several load generators.
type Threshold struct {
	Metric string `json:"metric"` // with its tags
	Source string `json:"source"` // such as p(99)<500
	Failed bool   `json:"failed"`
	Empty  bool   `json:"empty,omitempty"` // there was nothing to measure
	Millis bool   `json:"millis,omitempty"`

	Value     float64 `json:"value"`
	Join      Join    `json:"join"`
	Weight    float64 `json:"weight,omitempty"`    // for JoinMean
	Latencies Packed  `json:"latencies,omitempty"` // for JoinLatencies
}

// Join says how the values of several generators give that of the test.
type Join string

// The ways to join values.
const (
	JoinSum       Join = "sum"
	JoinMean      Join = "mean"
	JoinMax       Join = "max"
	JoinMin       Join = "min"
	JoinLatencies Join = "latencies" // a percentile of all their latencies
	JoinLag       Join = "lag"       // a statistic of the sum of their lags
	JoinUnread    Join = "unread"
	JoinEach      Join = "each" // they cannot be joined, so the limit must hold in each generator
)

// Limit is a parsed Threshold.Source.
type Limit struct {
	Statistic string  // count, rate, value, avg, min, max, or p for any percentile
	Quantile  float64 // of p, from 0 to 1
	operator  string
	value     float64
}

var limitPattern = regexp.MustCompile(`^\s*(count|rate|value|avg|min|max|med|p\((.+)\))\s*(<=|>=|===|==|!=|<|>)\s*(\S+)\s*$`)

// ParseLimit reads k6's notation.
func ParseLimit(source string) (l Limit, ok bool) {
	m := limitPattern.FindStringSubmatch(source)
	if m == nil {
		return l, false
	}
	value, valueErr := strconv.ParseFloat(m[4], 64)
	percent, percentErr := strconv.ParseFloat(cmp.Or(m[2], "50"), 64)
	l = Limit{Statistic: m[1], Quantile: percent / 100, operator: m[3], value: value}
	if m[1] == "med" || m[2] != "" {
		l.Statistic = "p"
	}
	return l, valueErr == nil && percentErr == nil && percent >= 0 && percent <= 100
}

// Holds reports whether a value is within the limit.
func (l Limit) Holds(value float64) bool {
	switch l.operator {
	case "<":
		return value < l.value
	case "<=":
		return value <= l.value
	case ">":
		return value > l.value
	case ">=":
		return value >= l.value
	case "!=":
		return value != l.value
	}
	return value == l.value
}

// of returns the statistic of some values, of which there is at least one.
func (l Limit) of(values []float64) float64 {
	slices.Sort(values)
	switch l.Statistic {
	case "min":
		return values[0]
	case "p":
		return values[int(l.Quantile*float64(len(values)-1)+0.5)]
	case "avg":
		return sum(values) / float64(len(values))
	}
	return values[len(values)-1]
}

func sum(values []float64) (total float64) {
	for _, v := range values {
		total += v
	}
	return total
}

// joinThresholds evaluates one threshold of several generators for their joined part.
func joinThresholds(all []Threshold, whole *Part) Threshold {
	t := all[0]
	limit, parsed := ParseLimit(t.Source)
	if t.Join == JoinUnread && len(whole.Progress) > 0 {
		t.Value, t.Empty = 0, false
		for _, unread := range whole.Unread() {
			t.Value += float64(unread)
		}
		t.Failed = !limit.Holds(t.Value)
		return t
	}
	if t.Metric == MetricIdleConsumers {
		t.Value = float64(len(whole.IdleConsumers()))
		t.Failed = !limit.Holds(t.Value)
		return t
	}
	if t.Metric == MetricNotLinearizable {
		t.Value = float64(whole.NotLinearizable())
		t.Failed = !limit.Holds(t.Value)
		return t
	}
	measured := slices.DeleteFunc(slices.Clone(all), func(one Threshold) bool { return one.Empty })
	if len(measured) == 0 {
		return t
	}
	t = measured[0]
	var values, weighted, weights []float64
	var latencies []Packed
	for _, one := range measured {
		values, latencies = append(values, one.Value), append(latencies, one.Latencies)
		weighted, weights = append(weighted, one.Value*one.Weight), append(weights, one.Weight)
		if one.Failed && !t.Failed {
			t = one
		}
	}
	switch {
	case !parsed:
		return t
	case t.Join == JoinSum:
		t.Value = sum(values)
	case t.Join == JoinMean && sum(weights) > 0:
		t.Value, t.Weight = sum(weighted)/sum(weights), sum(weights)
	case t.Join == JoinMax:
		t.Value = slices.Max(values)
	case t.Join == JoinMin:
		t.Value = slices.Min(values)
	case t.Join == JoinLatencies:
		joined := unpack(latencies...)
		t.Value, t.Latencies = joined.millisAt(limit.Quantile), joined.Pack()
	case t.Join == JoinLag && len(whole.Seconds) > 0:
		lags := make([]float64, len(whole.Seconds))
		for i, s := range whole.Seconds {
			lags[i] = float64(s.Lag)
		}
		t.Value = limit.of(lags)
	default:
		return t
	}
	t.Failed = !limit.Holds(t.Value)
	return t
}

// measureFor applies another script's threshold to the findings of a process whose own script lacks that threshold.
// The result is empty if there is nothing to add.
func (p *Part) measureFor(other Threshold) Threshold {
	t := Threshold{Metric: other.Metric, Source: other.Source, Join: other.Join, Value: float64(p.countFindings(other.Metric))}
	t.Empty = t.Value == 0 || slices.ContainsFunc(p.Thresholds, other.isSame)
	if limit, _ := ParseLimit(t.Source); limit.Statistic == "rate" {
		t.Value /= max(time.Duration(p.Running.To-p.Running.From), time.Millisecond).Seconds()
	}
	return t
}

func (t *Threshold) isSame(other Threshold) bool {
	return t.Metric == other.Metric && t.Source == other.Source
}

// countFindings returns the count of a metric whose threshold can allow a finding, and 0 for any other metric.
func (p *Part) countFindings(metric string) int64 {
	if metric == MetricScriptErrors {
		return p.ScriptErrors
	}
	for _, f := range findings {
		if f.metric == metric {
			return f.count(p.Counts())
		}
	}
	return 0
}
