package reports

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports/document"
)

// outageMin is the shortest stall that the first screen calls an outage, in seconds.
const outageMin = 1

// outage shows the longest stalls and the recovery times, each beside its limit.
func (s *screen) outage(r *Result) {
	limits := r.outageLimits()
	var facts []string
	longest := func(g gaps, metric string) {
		if len(g.list) == 0 || g.list[0].length < outageMin {
			return
		}
		stall := &g.list[0]
		work := strings.ToLower(stoppedWork[metric])
		facts = append(facts, fmt.Sprintf("%s %s stopped for %s", work, stall.partition, limits.beside(metric, stall.length)))
	}
	longest(r.produceGaps(), "produce_unavailability")
	if seconds := r.longestBlockedSend(); seconds >= outageMin {
		facts = append(facts, "a producer's buffer was full for "+secondsText(seconds))
	}
	longest(r.fetchGaps(), "fetch_unavailability")
	if seconds := r.leaderlessReads(); seconds > 0 {
		facts = append(facts, limits.beside("fetch_unavailability", seconds)+" without a leader to read from")
	}
	for _, m := range r.Mirrors {
		if len(facts) == 0 && m.PeakDelaySeconds >= outageMin {
			facts = append(facts, fmt.Sprintf("mirror %s was up to %s behind", m.Name, secondsText(m.PeakDelaySeconds)))
		}
	}
	if len(facts) == 0 && r.Records.Acked > 0 && r.RTOSeconds >= 0 && !r.isUnchecked(UncheckedStalls) {
		facts = append(facts, "no stall of a second or more")
	}
	if r.RTOSeconds < 0 {
		facts = append(facts, "RTO "+r.eventually(r.RTOSeconds))
	} else if r.RTOSeconds > 0 && len(r.Faults) > 0 {
		facts = append(facts, "RTO "+limits.beside("recovery_time", r.RTOSeconds))
	}
	if r.LagRecoverySeconds != 0 {
		facts = append(facts, "lag recovery "+r.eventually(r.LagRecoverySeconds))
	}
	for _, t := range limits[:min(len(limits), briefPartsMax)] {
		facts = append(facts, r.outageName(&t)+" "+t.besideLimit())
	}
	if len(facts) > 0 {
		s.Line("Outage", glued(facts...))
	}
}

// longestBlockedSend is the longest time in which a producer's full buffer kept it from writing to any partition.
func (r *Result) longestBlockedSend() (seconds float64) {
	for i := range r.Causes {
		if c := &r.Causes[i]; c.Kind == CauseProducerBuffer {
			seconds = max(seconds, c.ToSeconds-c.FromSeconds)
		}
	}
	return seconds
}

// outageLimits are the thresholds on outages that the screen has not shown yet.
type outageLimits []Threshold

func (r *Result) outageLimits() outageLimits {
	return slices.DeleteFunc(slices.Clone(r.Thresholds), func(t Threshold) bool {
		isOutage := strings.HasSuffix(t.Metric, "_unavailability") || strings.HasSuffix(t.Metric, "_stall") || t.Metric == "recovery_time"
		isUpperLimit := t.Compare == AtMost || t.Compare == Below
		return !isOutage || !isUpperLimit || !t.hasParts() || t.Unit != UnitSeconds || t.neverEnded()
	})
}

// beside spells the length of an outage, with the limit of the threshold that has measured this very outage. A threshold on
// another phase, group or percentile stays in the list, because its limit does not apply to this outage.
func (l *outageLimits) beside(metric string, seconds float64) string {
	const sameSeconds = 0.001
	i := slices.IndexFunc(*l, func(t Threshold) bool {
		isOfMetric := t.Metric == metric || t.Metric == loadTestStalls[metric]
		return isOfMetric && math.Abs(*t.Value-seconds) < sameSeconds
	})
	if i < 0 {
		return secondsText(seconds)
	}
	shown := (*l)[i]
	isScriptsCopy := func(t Threshold) bool {
		return t.Metric == loadTestStalls[metric] && t.besideLimit() == shown.besideLimit()
	}
	*l = slices.DeleteFunc(slices.Delete(*l, i, i+1), isScriptsCopy)
	return shown.besideLimit()
}

// loadTestStalls has the names that a load test gives to the metrics of stalls.
var loadTestStalls = map[string]string{"produce_unavailability": "kafka_produce_stall", "fetch_unavailability": "kafka_fetch_stall"}

func (t *Threshold) besideLimit() string {
	return t.valueText() + " (limit " + quantity.TextBeside(t.limitDuration(), t.limitDuration()) + ")"
}

// outageName says which outage a threshold is about, such as "p50 stall of reads of billing outside faults".
func (r *Result) outageName(t *Threshold) string {
	name := r.metricName(t)
	if stat := t.statistic(); stat != "max" && stat != "" {
		name = stat + " " + name
	}
	if t.Series != "" && !strings.HasPrefix(t.Series, "per_") {
		name += " of " + t.Series
	}
	return name + r.phaseText(t)
}

// leaderlessReads is the time without a leader that a threshold has counted as a stall of reads. It is 0 unless that time is clearly
// longer than any group waited for records.
func (r *Result) leaderlessReads() (seconds float64) {
	for _, t := range r.Thresholds {
		if t.Leaderless && t.Value != nil {
			seconds = max(seconds, *t.Value)
		}
	}
	if reads := r.fetchGaps().list; seconds < outageMin || len(reads) > 0 && seconds < reads[0].length+outageMin {
		return 0
	}
	return seconds
}

// longestWait says what a long stall of a PASS waited for.
func (s *screen) longestWait(r *Result) {
	if c := r.causeOfStall(longStallMin); r.Verdict == Pass && c != nil && len(c.Parts) > 0 {
		text := fmt.Sprintf("%s on %s: %s", secondsText(c.Parts[0].Seconds), c.Partition, c.Parts[0].Text)
		s.ranked(document.Optional).Line("Waited", text)
	}
}
