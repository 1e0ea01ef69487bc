package loadtest

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	checked "github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/phase"
	"github.com/windtunnel/windtunnel/internal/run/real/faultlog"
	"github.com/windtunnel/windtunnel/reports"
)

// figure is what a test has measured for one of the scenario's thresholds.
type figure struct {
	value     float64 // in the threshold's unit
	partition string  // of a stall
	// doubt says why there is no value.
	doubt string
	// isUpperBound is set if the true value may be lower, and isLowerBound if it may be higher. Each has its reason in why.
	isUpperBound, isLowerBound bool
	why                        string
}

var (
	notMeasurable    = figure{doubt: "a load test does not measure that; remove it from the scenario, or check it in a simulation"}
	nothingToMeasure = figure{doubt: "the test has nothing to measure in that phase"}
)

// addExpectations decides each threshold of the scenario. One that cannot be decided makes the test inconclusive.
func (d *drill) addExpectations(r *reports.Result) {
	for _, x := range d.Faults.Expectations {
		t := x.Threshold
		decide(&t, d.measure(&x, r))
		r.Thresholds = append(r.Thresholds, t)
		reason := reports.Reason{Kind: reports.ThresholdMissed, Subject: t.Name, Phase: t.Phase}
		switch {
		case t.Held:
			continue
		case t.Undecided:
			reason.Kind, reason.Text = reports.ThresholdUnchecked, fmt.Sprintf("%s (%s) is undecided: %s", t.Name, t.Phase, t.Why)
		default:
			reason.Text = fmt.Sprintf("%s (%s) was %s", t.Name, t.Phase, t.Measured)
		}
		r.Reasons = append(r.Reasons, reason)
	}
}

func decide(t *reports.Threshold, f figure) {
	if f.doubt != "" {
		t.Held, t.Undecided, t.Measured, t.Why = false, true, "–", f.doubt
		return
	}
	limit := Limit{operator: string(t.Compare), value: t.Limit}
	if t.Compare == reports.Within {
		limit.operator = "<="
	}
	t.Value, t.Partition, t.Why = new(f.value), f.partition, f.partition
	t.Held, t.Measured = limit.Holds(f.value), strconv.FormatFloat(f.value, 'f', -1, 64)
	if t.Unit == reports.UnitSeconds {
		t.Measured = time.Duration(f.value * float64(time.Second)).Round(time.Microsecond).String()
	}
	if math.IsInf(f.value, 1) {
		t.Value, t.Measured = new(float64(reports.Never)), "never"
	}
	isCeiling := strings.HasPrefix(limit.operator, "<")
	if f.isUpperBound && !(isCeiling && t.Held) || f.isLowerBound && !(isCeiling && !t.Held) {
		t.Held, t.Undecided, t.Why = false, true, f.why
	}
}

func (d *drill) measure(x *faultlog.Expectation, r *reports.Result) figure {
	if len(r.Faults) == 0 {
		return figure{doubt: "no fault had an effect"}
	}
	if x.Phase == faultlog.After {
		return d.measureRecovery(x)
	}
	phases := checked.Period(x.Phase).Phases()
	switch x.Metric {
	case "produce_unavailability":
		return d.measureStall(x, func(s *Second) Wait { return s.ProduceWait })
	case "fetch_unavailability":
		if len(d.Progress) == 0 {
			return nothingToMeasure
		}
		return d.measureStall(x, func(s *Second) Wait { return s.FetchWait })
	}
	if x.Series != "" {
		return notMeasurable
	}
	switch x.Metric {
	case "produce_latency":
		return statistic(x, d.produce.Sum(phases...), float64(time.Second))
	case "e2e_latency":
		return statistic(x, d.endToEnd.Sum(phases...), float64(time.Second))
	case "consumer_lag":
		return statistic(x, d.lagIn(phases...), 1)
	case "produce_errors":
		if !d.hasSentIn(phases) {
			return nothingToMeasure
		}
		return figure{value: float64(d.failed.Sum(phases...).TotalCount())}
	case "recovery_time":
		return figure{value: r.RTOSeconds, isLowerBound: d.endsInOutage(), why: endedInOutage}
	}
	return d.measureHarm(x, r)
}

func (d *drill) hasSentIn(phases []phase.Phase) bool {
	return d.produce.Sum(phases...).TotalCount()+d.failed.Sum(phases...).TotalCount() > 0
}

// statistic returns that of a histogram. scale is how many of the histogram's units make one of the threshold's.
func statistic(x *faultlog.Expectation, h *phase.Histogram, scale float64) figure {
	limit := int64(math.Round(x.Limit * scale))
	switch {
	case h.TotalCount() == 0:
		return nothingToMeasure
	case x.Stat == "min":
		return figure{value: float64(h.Least()) / scale}
	case x.Stat == "max":
		return figure{value: float64(h.Most()) / scale}
	case x.Stat == "mean":
		return figure{value: float64(h.MeanAt(limit)) / scale}
	}
	share, err := strconv.ParseFloat("0."+strings.TrimPrefix(x.Stat, "p"), 64) // p999 is 0.999
	if err != nil {
		return notMeasurable
	}
	return figure{value: float64(h.Quantile(100*share)) / scale}
}

// lagMax is the highest lag that is told from higher ones.
const lagMax = 1 << 40

// lagIn returns the lags of the seconds in some phases.
func (d *drill) lagIn(phases ...phase.Phase) *phase.Histogram {
	h := phase.NewHistogramOf(1, lagMax)
	for i := range d.Seconds {
		s := &d.Seconds[i]
		if wait, _ := d.locate(s, 0); len(d.Progress) > 0 && wait.CountsFor(phases...) {
			h.Record(min(max(s.Lag, 0), lagMax), 1)
		}
	}
	return h
}

// measureStall returns the longest stall of any partition and group, which bounds that of one group and any other statistic.
func (d *drill) measureStall(x *faultlog.Expectation, waitOf func(*Second) Wait) figure {
	if !d.hasSentIn(checked.Period(x.Phase).Phases()) {
		return nothingToMeasure
	}
	f := figure{why: "a load test measures only the longest stall of all partitions and groups"}
	f.isUpperBound = x.Stat != "max" || x.Series != "" && x.Series != "per_partition"
	for i := range d.Seconds {
		wait := waitOf(&d.Seconds[i])
		var stall checked.Stall
		stall.Wait(clock.Instant(wait.From))
		stall.Done(clock.Instant(wait.To), &d.faults)
		length := stall.Outside
		if x.Phase == faultlog.During {
			length = stall.InFault
		}
		if length.Seconds() > f.value {
			f.value, f.partition = length.Seconds(), wait.Partition
		}
	}
	return f
}

// harmFigures has the figure of a report behind each metric that counts harmed records.
var harmFigures = map[string]string{
	"lost_records": reports.UncheckedLost, "broker_duplicates": reports.UncheckedDuplicated, "reordered_records": reports.UncheckedReordered,
}

func (d *drill) measureHarm(x *faultlog.Expectation, r *reports.Result) figure {
	i := slices.IndexFunc(findings, func(f finding) bool { return f.figure == harmFigures[x.Metric] })
	switch {
	case i < 0:
		return notMeasurable
	case slices.Contains(r.LoadTest.Unchecked, findings[i].figure):
		return figure{doubt: "the final read has not checked that"}
	}
	const why = "the final read has not checked every record"
	return figure{value: float64(findings[i].count(d.Counts())), isLowerBound: !d.Checked || d.Counts().Unverified > 0, why: why}
}
