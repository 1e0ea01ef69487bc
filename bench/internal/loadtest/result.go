package loadtest

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest/audit"
	"github.com/windtunnel/windtunnel/internal/check/percentile"
	"github.com/windtunnel/windtunnel/reports"
)

// The tools that write parts.
const (
	ToolK6    = "k6"
	ToolBench = "bench"
)

// The k6 metrics of the checks.
const (
	MetricLost       = "kafka_records_lost"
	MetricDuplicated = "kafka_records_duplicated"
	MetricReordered  = "kafka_records_reordered"
	MetricUnverified = "kafka_records_unverified"

	// MetricNotLinearizable counts the partitions with a violation that no count of records shows.
	MetricNotLinearizable = "kafka_nonlinearizable_partitions"

	MetricScriptErrors    = "kafka_script_errors"
	MetricIdleConsumers   = "kafka_idle_consumers"
	MetricUnjudgedOutages = "kafka_unjudged_outages"
)

// Result returns the report of a part, with its verdict.
func (p *Part) Result() *reports.Result { return p.Decide(p.Findings()) }

// Findings returns the report without its thresholds, and without a verdict.
func (p *Part) Findings() *reports.Result {
	r := p.Measurements()
	p.addChecks(r)
	p.addLinearizability(r)
	if p.Faults != nil {
		p.addFaults(r)
	}
	return r
}

// Measurements returns the report without the checks of records, and without a verdict.
func (p *Part) Measurements() *reports.Result {
	r := &reports.Result{
		Scenario: p.Name, Against: p.Target, Real: true, Partial: p.Interruption != "", Records: p.Records,
		ProduceErrors: p.ProduceErrors, CallErrors: p.ConsumerErrors, ClientErrors: p.Errors,
		Histograms: []reports.NamedHistogram{{Name: "produce", Hist: p.Produce.Histogram}, {Name: "e2e", Hist: p.EndToEnd.Histogram}},
	}
	r.LoadTest = &reports.LoadTest{
		Tool: p.Tool, Generators: len(p.Generators), Segment: p.Segment,
		AckedPerSecond: p.Sending.rate(p.Records.Acked), DeliveredPerSecond: p.Receiving.rate(p.Records.Delivered),
	}
	r.Linearizability = &reports.Linearizability{Status: reports.CheckNotRun, Why: "the logs were not read"}
	r.Latency = reports.Latency{Produce: phasesOf(p.Produce.Histogram), E2E: phasesOf(p.EndToEnd.Histogram)}
	unread := p.Unread()
	for _, group := range slices.Sorted(maps.Keys(unread)) {
		r.Groups = append(r.Groups, reports.Group{Group: group, Unread: unread[group]})
	}
	if seconds := p.activeSeconds(); len(seconds) > 0 {
		c := reportClock{origin: time.Unix(seconds[0].Unix, 0), end: float64(seconds[len(seconds)-1].Unix - seconds[0].Unix + 1)}
		r.LoadTest.Began, r.VirtualSeconds = c.origin.UTC().Format(time.RFC3339), c.end
		addSeries(r, seconds)
		p.addStalls(r, c)
		p.addTimeline(r, c)
	}
	return r
}

func phasesOf(h *hdrhistogram.Histogram) reports.Phases {
	at := func(percent float64) float64 { return Millis(time.Duration(percentile.Of(h, percent))) }
	q := reports.Quantiles{Count: h.TotalCount(), P50: at(50), P95: at(95), P99: at(99), P999: at(99.9), Max: at(100)}
	return reports.Phases{Whole: q, Outside: q}
}

// activeSeconds leaves out the idle ones at the end, in which consumers wait for more and topics are checked.
func (p *Part) activeSeconds() []Second {
	seconds := p.Seconds
	for len(seconds) > 1 {
		if last := &seconds[len(seconds)-1]; last.Acked+last.Delivered+last.Errors > 0 || last.Lag > markersMax {
			break
		}
		seconds = seconds[:len(seconds)-1]
	}
	return seconds
}

// markersMax is a lag that the markers of transactions can explain.
const markersMax = 100

func addSeries(r *reports.Result, seconds []Second) {
	r.Series = make([]reports.SeriesPoint, int(r.VirtualSeconds))
	for i := range r.Series {
		r.Series[i].Second = int64(i)
	}
	for _, s := range seconds {
		point, produce := &r.Series[s.Unix-seconds[0].Unix], unpack(s.Produce)
		point.Acked, point.Delivered, point.Errors, point.Lag = s.Acked, s.Delivered, s.Errors, s.Lag
		point.ProduceP50, point.ProduceP99, point.ProduceMax = produce.millisAt(0.5), produce.millisAt(0.99), produce.millisAt(1)
		point.E2EP99 = unpack(s.EndToEnd).millisAt(0.99)
		r.PeakLagRecords = max(r.PeakLagRecords, s.Lag)
	}
}

func (p *Part) addChecks(r *reports.Result) {
	if p.Checked {
		p.addCheckedRecords(r)
		return
	}
	why := "KAFKA_CHECK is false."
	total := p.Counts()
	if total.Acked > 0 {
		// What the other processes of a merge have found still counts, but no guarantee has passed for the whole test.
		why = "KAFKA_CHECK is false in some of the k6 processes."
		p.addCheckedRecords(r)
		r.Claims = slices.DeleteFunc(r.Claims, func(c reports.Claim) bool { return c.Held })
	}
	for _, f := range findings {
		if f.count(total) == 0 && !slices.Contains(r.LoadTest.Unchecked, f.figure) {
			r.LoadTest.Unchecked = append(r.LoadTest.Unchecked, f.figure)
		}
	}
	r.NotChecked = append(r.NotChecked, "whether records were lost, duplicated or reordered: "+why)
}

func (p *Part) addCheckedRecords(r *reports.Result) {
	total := p.Counts()
	r.Records.Lost, r.Records.Duplicated, r.Records.Reordered = total.Lost, total.Duplicated, total.Reordered
	r.Records.Unverified = total.Unverified + total.Removed + total.Unidentified
	if total.Acked == 0 {
		r.NotChecked = append(r.NotChecked, "whether records were lost: only records that the test has sent can be checked.")
		return
	}
	p.addFindings(r)
	p.addClaims(r, total)
	if total.Removed > 0 {
		r.NotChecked = append(r.NotChecked, records(total.Removed)+" that retention or compaction removed before a consumer or the final read got there.")
	}
	if total.Unidentified > 0 {
		r.NotChecked = append(r.NotChecked, records(total.Unidentified)+
			" that were sent with acks=0 and carry no id; generated records of 32 bytes have one.")
	}
	if total.LossOnly > 0 {
		r.NotChecked = append(r.NotChecked, "duplicates and order of "+records(total.LossOnly)+
			", which were checked for loss only. That takes generated records, 32 bytes and a topic without compaction.")
	}
	if total.LossOnly > 0 && total.LossOnly+total.Lost+r.Records.Unverified == total.Acked {
		r.LoadTest.Unchecked = append(r.LoadTest.Unchecked, reports.UncheckedDuplicated, reports.UncheckedReordered)
		r.Claims = r.Claims[:1]
	}
	for _, c := range p.Checks {
		if unverified := c.Total().Unverified; unverified > 0 {
			text := fmt.Sprintf("%s of %s could not be verified: %s.", records(unverified), c.Topic, c.Why)
			if p.Tool != ToolBench {
				text += " KAFKA_CHECK=false turns the check off."
			}
			r.Reasons = append(r.Reasons, reports.Reason{Kind: reports.NotFullyRead, Text: text})
		}
	}
}

func records(n int64) string {
	if n == 1 {
		return "1 record"
	}
	return reports.UnitCount.Text(float64(n)) + " records"
}

// finding is one of the three things that can happen to an acknowledged record.
type finding struct {
	kind, claim, metric, figure, text string
	count                             func(audit.Counts) int64
}

var findings = []finding{
	{
		"lost-write", "no_lost_acks", MetricLost, reports.UncheckedLost, "acknowledged and not in the log at the end",
		func(c audit.Counts) int64 { return c.Lost },
	},
	{
		"duplicate", "no_broker_duplicates", MetricDuplicated, reports.UncheckedDuplicated, "in the log more than once",
		func(c audit.Counts) int64 { return c.Duplicated },
	},
	{
		"reorder", "no_reorder", MetricReordered, reports.UncheckedReordered, "behind a later record of the same producer",
		func(c audit.Counts) int64 { return c.Reordered },
	},
}

const anomaliesMax = 200

func (p *Part) addFindings(r *reports.Result) {
	partitions := map[string]audit.Counts{}
	for _, c := range p.Checks {
		for number, counts := range c.Partitions {
			counts.Add(partitions[PartitionName(c.Topic, number)])
			partitions[PartitionName(c.Topic, number)] = counts
		}
	}
	for _, f := range findings {
		for _, name := range slices.Sorted(maps.Keys(partitions)) {
			count := f.count(partitions[name])
			if count == 0 {
				continue
			}
			if r.AnomaliesTotal++; r.AnomaliesTotal <= anomaliesMax {
				text := fmt.Sprintf("%s %s: %s %s", f.kind, name, records(count), f.text)
				r.Anomalies = append(r.Anomalies, reports.Finding{Kind: f.kind, Claim: f.claim, Partition: name, Offset: -1, Text: text})
			}
		}
	}
}

func (p *Part) addClaims(r *reports.Result, total audit.Counts) {
	var idempotent audit.Counts
	for _, c := range p.Checks {
		if c.Idempotent {
			idempotent.Add(c.Total())
		}
	}
	for _, f := range findings {
		counts, kind := idempotent, reports.GuaranteeViolated
		claim := reports.Claim{Name: f.claim, Made: idempotent.Acked > 0, Why: "the producers are idempotent"}
		switch {
		case f.metric == MetricLost:
			counts, kind = total, reports.RecordsLost
			claim.Made, claim.Why = true, "a final read must find every acknowledged record"
		case !claim.Made:
			claim.Why = "the producers are not idempotent, so a retry may cause this"
		}
		count := f.count(counts)
		if count > 0 && p.allows(f.metric) {
			claim.Made, claim.Why = false, "the script's threshold allows this number"
		}
		claim.Held = count == 0 && counts.Unverified == 0
		r.Claims = append(r.Claims, claim)
		if count > 0 && claim.Made {
			r.Reasons = append(r.Reasons, reports.Reason{Kind: kind, Text: records(count) + " " + f.text})
		}
	}
}

// allows reports whether the script has a threshold on a whole metric, and has met all on that metric.
// A threshold that has measured nothing allows nothing: in a merge, it is of another script than the finding.
func (p *Part) allows(metric string) bool {
	has := slices.ContainsFunc(p.Thresholds, func(t Threshold) bool { return t.Metric == metric && t.Value > 0 })
	return has && !slices.ContainsFunc(p.Thresholds, func(t Threshold) bool { return t.Failed && strings.HasPrefix(t.Metric, metric) })
}

// Decide adds the thresholds to the measurements, and returns the result with the verdict that follows from its reasons.
func (p *Part) Decide(r *reports.Result) *reports.Result {
	for _, t := range p.Thresholds {
		if t.Metric != MetricUnjudgedOutages || p.Faults == nil { // the timeline brings the thresholds for outages
			addThreshold(r, t)
		}
	}
	p.addSkipped(r)
	p.addStuck(r)
	if p.Failure != "" {
		r.Reasons = append(r.Reasons, reports.Reason{Kind: reports.ProgramFailed, Text: p.Failure})
	}
	if p.Interruption != "" {
		r.Reasons = append(r.Reasons, reports.Reason{Kind: reports.Interrupted, Text: p.Interruption})
	}
	if p.ScriptErrors > 0 && !p.allows(MetricScriptErrors) {
		r.Reasons = append(r.Reasons, reports.Reason{Kind: reports.CheckerUndecided, Text: fmt.Sprintf(
			"an exception ended %d of the script's iterations, the first with %s", p.ScriptErrors, p.FirstScriptError)})
	}
	if idle := p.IdleConsumers(); len(idle) > 0 && p.Segment == "" && !p.allows(MetricIdleConsumers) {
		r.Reasons = append(r.Reasons,
			reports.Reason{Kind: reports.CheckerUndecided, Text: strings.Join(idle[:min(len(idle), 3)], ", ") + " received no record"})
	}
	if r.Records.Acked == 0 && (r.Records.Offered > 0 || r.Records.Deliveries == 0) && p.Segment == "" {
		r.Reasons = append(r.Reasons,
			reports.Reason{Kind: reports.MinimumNotReached, Text: "no record was acknowledged, so the test proves nothing"})
	}
	if errors := r.ProduceErrors + r.CallErrors; errors > 0 && len(r.Reasons) == 0 {
		r.Warnings = append(r.Warnings, fmt.Sprintf("the clients got %d errors, and no threshold has failed.", errors))
	}
	if p.Dropped > 0 {
		r.Warnings = append(r.Warnings, fmt.Sprintf("k6 dropped %d iterations for lack of VUs, so no figure counts their records.", p.Dropped))
	}
	return r.With()
}

// addStuck fails a test in which a group stopped reading for good. Only a merge knows whether another process took over.
func (p *Part) addStuck(r *reports.Result) {
	i := slices.IndexFunc(p.Progress, func(g Progress) bool { return g.Stuck })
	if i < 0 || p.Segment != "" {
		return
	}
	g := &p.Progress[i]
	r.Reasons = append(r.Reasons, reports.Reason{Kind: reports.NoProgress, Text: fmt.Sprintf(
		"group %s is stuck at offset %d of %s: records waited there for over a minute, and the group never read them. "+
			"If a consumer stops on purpose, close it.", g.Group, g.Position, g.Partition)})
}

// undecidedMetrics count what makes a test inconclusive. Each has a reason of its own.
var undecidedMetrics = []string{MetricUnverified, MetricScriptErrors, MetricIdleConsumers, MetricUnjudgedOutages}

func addThreshold(r *reports.Result, t Threshold) {
	out := reports.Threshold{Name: t.Metric + " " + strings.TrimSpace(t.Source), Phase: "whole", Held: !t.Failed, Measured: t.measured()}
	t.addParts(&out)
	if t.Join == JoinEach && r.LoadTest.Generators > 1 {
		out.Why = "checked separately in each k6 process"
	}
	name, _, _ := strings.Cut(t.Metric, "{")
	switch {
	case t.Empty && r.LoadTest.Segment != "":
		out.Held, out.Undecided, out.Why = false, true, "simrun merge decides it"
	case t.Empty:
		out.Held, out.Undecided, out.Why = false, true, "the metric has no sample"
		r.Reasons = append(r.Reasons, reports.Reason{Kind: reports.CheckerUndecided, Text: out.Name + " proves nothing: " + out.Why})
	case t.Failed && slices.Contains(undecidedMetrics, name):
		out.Undecided = true
	case name == MetricNotLinearizable && r.HasReason(reports.NotLinearizable):
	case t.Failed && (name != MetricLost || !r.HasReason(reports.RecordsLost)):
		r.Reasons = append(r.Reasons, reports.Reason{
			Kind: reports.ThresholdMissed, Subject: out.Name, Phase: out.Phase, Text: out.Name + ": measured " + out.Measured,
		})
	}
	r.Thresholds = append(r.Thresholds, out)
}

// sourceParts splits a limit of k6, p(99)<500, or of bench, p99<=500ms.
var sourceParts = regexp.MustCompile(`^\s*(\S+?)\s*(<=|>=|==|!=|<|>)=?\s*(\S+)\s*$`)

// addParts gives a report what it needs to state the threshold as a sentence.
func (t *Threshold) addParts(out *reports.Threshold) {
	parts := sourceParts.FindStringSubmatch(t.Source)
	if parts == nil || t.Empty {
		return
	}
	limit, err := strconv.ParseFloat(parts[3], 64)
	if d, notDuration := time.ParseDuration(parts[3]); notDuration == nil {
		limit = Millis(d)
	} else if err != nil || math.IsNaN(limit) || math.IsInf(limit, 0) {
		return
	}
	out.Metric, out.Series, _ = strings.Cut(strings.TrimSuffix(t.Metric, "}"), "{")
	out.Stat = strings.NewReplacer("(", "", ")", "").Replace(parts[1])
	out.Compare = reports.Relation(parts[2])
	perUnit := 1.0
	if t.Millis {
		out.Unit = reports.UnitSeconds
		perUnit = 1000
	}
	out.Value = new(t.Value / perUnit)
	out.Limit = limit / perUnit
}

func (t *Threshold) measured() string {
	if t.Empty {
		return "–"
	}
	text := strings.TrimSuffix(strings.TrimRight(strconv.FormatFloat(t.Value, 'f', 3, 64), "0"), ".")
	if t.Millis {
		return cmp.Or(text, "0") + " ms"
	}
	return text
}
