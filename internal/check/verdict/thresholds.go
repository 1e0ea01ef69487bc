package verdict

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/metric"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
)

// checkThresholds compares what was measured with what the scenario expects.
func (d *decision) checkThresholds() {
	expect := &d.History.Plan.Expect
	skipped := map[metric.Source][]string{}
	var modelled []reports.Threshold // only their names and phases
	check := func(list []spec.Assertion, period history.Period) {
		for i := range list {
			if source := metric.SourceOf(list[i].Metric); source > d.Measures && !d.isOfProgram(&list[i]) {
				skipped[source] = append(skipped[source], list[i].String())
				continue
			}
			if d.OnKafka && metric.NeedsModel(list[i].Metric) {
				modelled = append(modelled, reports.Threshold{Name: list[i].String(), Phase: string(periodOf(&list[i], period))})
				continue
			}
			d.addThreshold(d.threshold(&list[i], period))
		}
	}
	check(expect.DuringFault, history.During)
	check(expect.Thresholds, history.Outside)
	for i := range d.Sampler.Recoveries {
		r := &d.Sampler.Recoveries[i]
		if source := metric.SourceOfRecovery(r.Want.Name); source > d.Measures {
			skipped[source] = append(skipped[source], recoveryName(r))
		} else if d.OnKafka && source == metric.Timing {
			modelled = append(modelled, d.recovery(r))
		} else {
			d.addThreshold(d.recovery(r), true)
		}
	}
	cure := "see the simulation for that"
	if d.MeasureProgram != nil {
		cure = "remove the threshold, or check it in a simulation without your program"
	}
	d.addModelled(modelled)
	d.dropThresholds(skipped[metric.Timing], "a real run", "all its processes share one machine", cure)
	d.dropThresholds(append(skipped[metric.Inside], skipped[metric.Replicas]...), "a real run",
		"it cannot look into the brokers and the clients", cure)
}

// addModelled takes the outcome of some thresholds from the run on Windtunnel's broker, and says so.
func (d *decision) addModelled(wanted []reports.Threshold) {
	var taken, missing []string
	for _, want := range wanted {
		i := slices.IndexFunc(d.Modelled, func(t reports.Threshold) bool { return t.Name == want.Name && t.Phase == want.Phase })
		if i < 0 || d.Modelled[i].Undecided {
			missing = append(missing, want.Name)
			continue
		}
		t := d.Modelled[i]
		isMeasured := t.Measured != nothingMeasured
		t.Measured += " on Windtunnel's broker"
		d.addThreshold(t, isMeasured)
		taken = lists.AppendNew(taken, t.Name)
	}
	const why = "Kafka's computing takes no virtual time, and simrun cannot see its uploads"
	if len(taken) > 0 {
		d.notChecked(strings.Join(taken, ", ") + " on Apache Kafka, but only on Windtunnel's broker: " + why + ".")
	}
	d.dropThresholds(missing, "Apache Kafka in virtual time", why, "simulate the scenario without --against")
}

// periodOf returns the period that a threshold is about, if it stands in the list of another.
func periodOf(a *spec.Assertion, listed history.Period) history.Period {
	if a.Whole() {
		return history.Whole
	}
	return listed
}

// dropThresholds makes a run inconclusive that cannot check some of the scenario's thresholds.
func (d *decision) dropThresholds(names []string, run, why, cure string) {
	if len(names) > 0 {
		list := strings.Join(lists.AppendNew(nil, names...), ", ")
		d.doubt(reports.ThresholdUnchecked, fmt.Sprintf("%s cannot check %s, because %s: %s", run, list, why, cure))
	}
}

func (d *decision) isOfProgram(a *spec.Assertion) bool {
	return d.MeasureProgram != nil && d.History.Plan.MeasuresProgram(a)
}

func (d *decision) measure(a *spec.Assertion, period history.Period) metric.Value {
	if d.isOfProgram(a) {
		return d.MeasureProgram(a, period)
	}
	if d.clusters != nil {
		v, _ := d.clusters.Measure(a, period)
		return v
	}
	return d.Sampler.Measure(a, period, d.result)
}

// nothingMeasured is the value of Threshold.Measured when a period has no samples.
const nothingMeasured = "nothing"

// outcomeText says what was measured for a threshold.
func outcomeText(t *reports.Threshold) string {
	return fmt.Sprintf("%s (%s) was %s", t.Name, t.Phase, t.Measured)
}

// addThreshold lists a threshold, and notes the reason that it gives for the verdict if it was missed.
func (d *decision) addThreshold(t reports.Threshold, measured bool) {
	d.allowForOverload(&t)
	d.result.Thresholds = append(d.result.Thresholds, t)
	if t.Held || t.Undecided {
		return
	}
	reason := reports.Reason{Kind: reports.ThresholdMissed, Subject: t.Name, Phase: t.Phase, Text: outcomeText(&t)}
	if !measured {
		reason.Text = fmt.Sprintf("%s (%s) had nothing to measure", t.Name, t.Phase)
	}
	d.missed = append(d.missed, reason)
}

func (d *decision) threshold(a *spec.Assertion, period history.Period) (t reports.Threshold, measured bool) {
	period = periodOf(a, period)
	t = reports.Threshold{Name: a.String(), Phase: string(period), Unit: units[a.Unit], Limit: number(a.Unit, a.Limit),
		Metric: a.Metric, Series: a.Series, Stat: a.Stat, Compare: reports.Relation(a.Compare.String())}
	v := d.measure(a, period)
	if !v.Known {
		// If the faults were skipped, that already makes the run inconclusive, and the cluster has missed nothing.
		lacksFaults := period == history.During && d.FaultsInjected == 0 && len(d.Timeline) > 0
		t.Measured, t.Why, t.Undecided = nothingMeasured,
			"there was nothing to measure in the threshold's period, so the threshold proves nothing", d.Partial || lacksFaults
		return t, false
	}
	t.Held, t.Measured, t.Why = a.Compare.Holds(v.Amount, a.Limit), measuredText(a, v.Amount), v.Where
	t.Value, t.Partition, t.Group, t.Leaderless = new(number(a.Unit, v.Amount)), v.Partition, v.Group, v.Leaderless
	t.Undecided = d.Partial && !t.Held && (v.Amount == metric.Never || !a.Missed(v.Amount))
	switch {
	case v.Amount != metric.Never:
	case d.Partial:
		t.Measured = "not yet"
	default:
		t.Measured = "never"
	}
	d.allowForDelays(&t, a, v)
	d.allowForBursts(&t, a, v)
	return t, true
}

var units = [...]reports.Unit{
	spec.UnitDuration: reports.UnitSeconds, spec.UnitCount: reports.UnitCount,
	spec.UnitShare: reports.UnitPercent, spec.UnitBytes: reports.UnitBytes,
}

// number converts an amount of a metric to its unit in reports.
func number(unit spec.UnitKind, amount int64) float64 {
	switch {
	case amount == metric.Never:
		return reports.Never
	case unit == spec.UnitDuration:
		return time.Duration(amount).Seconds()
	case unit == spec.UnitShare:
		return float64(amount) / 10_000
	}
	return float64(amount)
}

func recoveryName(r *metric.Recovery) string {
	return fmt.Sprintf("%s reaches %s within %v", r.Want.Name, r.Want.ReachText, r.Want.Within)
}

func (d *decision) recovery(r *metric.Recovery) reports.Threshold {
	t := reports.Threshold{Name: recoveryName(r), Phase: "after", Measured: "never", Metric: r.Want.Name, Compare: reports.Within,
		Unit: reports.UnitSeconds, Limit: r.Want.Within.Seconds(), Value: new(float64(reports.Never))}
	heal := d.History.Faults.LastHeal()
	switch took := r.Took(heal); {
	case d.Unhealed:
		t.Measured, t.Undecided, t.Why = nothingMeasured, true, "the run ended before the last fault had healed"
	case took >= 0:
		t.Measured, t.Held = "after "+took.String(), took <= r.Want.Within
		t.Value = new(took.Seconds())
		if r.Lapses > 0 {
			t.Why = lapsesText(r.Lapses)
		}
	case d.Partial && (r.Lapsed != clock.Never || d.History.Now() <= heal.Add(r.Want.Within)):
		t.Measured, t.Undecided = "not yet", true
	}
	d.allowForDelayedRecovery(&t, r.Took(heal), r.Want.Within)
	d.allowForBurstsInRecovery(&t, r, r.Took(heal))
	return t
}

// lapsesText says how often a recovered state was lost for a moment.
func lapsesText(lapses int) string {
	if lapses == 1 {
		return fmt.Sprintf("relapsed once, for less than %s", quantity.LengthText(metric.LapseMax))
	}
	return fmt.Sprintf("relapsed %d times, each for less than %s", lapses, quantity.LengthText(metric.LapseMax))
}

// Round keeps about four digits of a duration.
func Round(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for d/unit >= 10_000 {
		unit *= 10
	}
	return d.Round(unit)
}

// measuredText formats a measurement, with all digits where fewer would put it on the other side of the limit.
func measuredText(a *spec.Assertion, v int64) string {
	switch a.Unit {
	case spec.UnitDuration:
		if d := Round(time.Duration(v)); a.Compare.Holds(int64(d), a.Limit) == a.Compare.Holds(v, a.Limit) {
			return d.String()
		}
		return time.Duration(v).String()
	case spec.UnitShare:
		return fmt.Sprintf("%d.%04d%%", v/10_000, v%10_000)
	case spec.UnitBytes:
		if text := reports.BytesText(v); v == a.Limit || text != reports.BytesText(a.Limit) {
			return text
		}
		return fmt.Sprintf("%d B", v)
	}
	return fmt.Sprintf("%d", v)
}
