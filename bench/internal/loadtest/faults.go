package loadtest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	checked "github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/phase"
	"github.com/windtunnel/windtunnel/internal/run/real/faultlog"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
)

// AddFaults gives a test the timeline that has run beside it. It refuses the timeline of another test.
func (p *Part) AddFaults(log *faultlog.Log) error {
	isOfLoad := func(c Check) bool { return c.Cluster == log.Cluster && slices.Contains(log.Topics, c.Topic) }
	switch began := log.Began.UnixNano(); {
	case p.Version < partVersion:
		return fmt.Errorf("the k6 module of an earlier release did not record what the phases need; build k6 again, or leave %s out",
			faultlog.File)
	case p.Checked && !slices.ContainsFunc(p.Checks, isOfLoad):
		return fmt.Errorf("it ran beside a load on %q of the cluster %q, which this test did not use", log.Topics, log.Cluster)
	case !log.Began.IsZero() && (began > p.Running.To || log.At(log.DurationSeconds).UnixNano() < p.Running.From):
		return fmt.Errorf("it began at %s and k6 at %s, so it is of another run, or the clocks of the two machines differ",
			log.Began.UTC().Format(time.RFC3339), time.Unix(0, p.Running.From).UTC().Format(time.RFC3339))
	}
	p.Faults = log
	return nil
}

// drill is a test's measurements, divided into the phases of its faults by the rules of a simulation. Instants are Unix nanoseconds.
type drill struct {
	*Part
	faults            checked.Faults
	produce, endToEnd phase.Latency
	failed            phase.Latency // the waits of the records that got an error
	periods           []period      // the time before the first fault, and then the time during and after each
}

// period is a row of the report's table of phases. Faults that overlap share their periods.
type period struct {
	reports.LoadPhase
	from              clock.Instant
	produce, endToEnd Buckets
}

func instantOf(t time.Time) clock.Instant { return clock.Instant(t.UnixNano()) }

func (s *Second) end() clock.Instant { return instantOf(time.Unix(s.Unix+1, 0)) }

func newDrill(p *Part) *drill {
	log := p.Faults
	d := &drill{Part: p, faults: checked.Faults{Planned: clock.Never, Recovery: time.Duration(log.RecoverySeconds * float64(time.Second))}}
	d.periods = []period{{LoadPhase: reports.LoadPhase{Phase: "before"}}}
	for _, f := range slices.SortedStableFunc(slices.Values(log.Faults), compareFaults) {
		w := d.faults.Begin(nil, instantOf(log.At(f.FromSeconds)))
		w.To, w.Delay = instantOf(log.At(f.ToSeconds)), time.Duration(f.DelaySeconds*float64(time.Second))
		d.addPeriods(f.Name+" "+f.Target, w)
	}
	for i := range p.Seconds {
		d.addSecond(&p.Seconds[i])
	}
	return d
}

func compareFaults(a, b reports.Fault) int { return cmp.Compare(a.FromSeconds, b.FromSeconds) }

func (d *drill) addPeriods(fault string, w *checked.Window) {
	end, last := w.To.Add(d.faults.Recovery), len(d.periods)-1
	if after := &d.periods[last]; last > 0 && w.From <= after.from {
		after.from, after.Faults = max(after.from, end), append(after.Faults, fault)
		d.periods[last-1].Faults = after.Faults
		return
	}
	d.periods = append(d.periods,
		period{LoadPhase: reports.LoadPhase{Phase: faultlog.During, Faults: []string{fault}}, from: w.From},
		period{LoadPhase: reports.LoadPhase{Phase: faultlog.After, Faults: []string{fault}}, from: end})
}

func (d *drill) addSecond(s *Second) {
	each := func(packed Packed, all *phase.Latency, add func(in *period, latency time.Duration, count int64)) {
		for bucket, count := range unpack(packed).counts {
			if count == 0 {
				continue
			}
			latency := middleOf(bucket)
			wait, in := d.locate(s, latency)
			add(in, latency, count)
			for ; count > 0; count -= recordsAtOnce {
				all.RecordWait(wait, latency, int32(min(count, recordsAtOnce)))
			}
		}
	}
	each(s.Produce, &d.produce, func(in *period, latency time.Duration, count int64) { in.produce.Record(latency, count) })
	each(s.EndToEnd, &d.endToEnd, func(in *period, latency time.Duration, count int64) { in.endToEnd.Record(latency, count) })
	each(s.Failed, &d.failed, func(in *period, _ time.Duration, count int64) { in.Errors += count })
	_, in := d.locate(s, 0)
	in.Errors += s.Errors - unpack(s.Failed).total // those of consumers
}

// recordsAtOnce is what phase.Latency can count in one call.
const recordsAtOnce = 1<<31 - 1

// locate returns where a wait counts that has ended in some second. The wait is a fault's if it would be with either end of the second.
func (d *drill) locate(s *Second, latency time.Duration) (phase.Wait, *period) {
	span := checked.Span{From: s.end().Add(-latency), To: s.end()}
	wait := d.faults.PhaseOfWait(span)
	span.From = span.From.Add(-time.Second)
	if wait.Phase != phase.During && d.faults.PhaseOfWait(span).Phase == phase.During {
		wait = phase.Wait{Phase: phase.During}
	}
	due := max(0, slices.IndexFunc(d.periods, func(p period) bool { return p.from >= span.From })-1)
	if last := len(d.periods) - 1; d.periods[last].from < span.From {
		due = last
	}
	if wait.CountsFor(phase.During) && d.periods[due].Phase != faultlog.During {
		due = min(due+1, len(d.periods)-1)
	}
	return wait, &d.periods[due]
}

// addFaults adds the timeline that has run beside the test, with its phases and the scenario's thresholds.
func (p *Part) addFaults(r *reports.Result) {
	log := p.Faults
	for _, doubt := range log.Doubts {
		r.Reasons = append(r.Reasons, reports.Reason{Kind: doubt.Kind, Text: doubt.Text})
	}
	r.NotChecked = append(r.NotChecked, log.NotChecked...)
	d := newDrill(p)
	if len(log.Faults) > 0 && len(p.Seconds) > 0 {
		d.addEvents(r)
		d.addPhases(r)
		d.addRecovery(r)
	}
	d.addExpectations(r)
}

// loadEndSlack is how much earlier than a fault the load may end. The timeline begins a moment after the load, and commands take time.
const loadEndSlack = 3 * time.Second

func (d *drill) addEvents(r *reports.Result) {
	log := d.Faults
	shift := log.Began.Sub(time.Unix(d.Seconds[0].Unix, 0)).Seconds()
	r.FaultsInjected = log.Injected
	for _, f := range slices.SortedStableFunc(slices.Values(log.Faults), compareFaults) {
		began, needed := log.At(f.FromSeconds), log.At(min(f.ToSeconds, log.DurationSeconds)).Add(-loadEndSlack)
		isUnderLoad := d.Sending.From <= began.UnixNano() && max(began.UnixNano(), needed.UnixNano()) <= d.Sending.To
		if !isUnderLoad {
			r.Reasons = append(r.Reasons, reports.Reason{Kind: reports.NoEffect, Verb: f.Name, Text: fmt.Sprintf(
				"k6 did not send records for the whole time of %s %s at %s; start simrun first, and let the load last longer than the faults",
				f.Name, f.Target, quantity.MomentText(f.FromSeconds))})
		}
		f.FromSeconds, f.ToSeconds = f.FromSeconds+shift, f.ToSeconds+shift
		r.Faults = append(r.Faults, f)
	}
}

func (d *drill) addPhases(r *reports.Result) {
	byPhase := func(to *reports.Phases, name string, l *phase.Latency) {
		whole := to.Whole // which has more digits
		*to = l.Report()
		to.Whole = whole
		r.Histograms = append(r.Histograms, l.Named(name)...)
	}
	byPhase(&r.Latency.Produce, "produce", &d.produce)
	byPhase(&r.Latency.E2E, "e2e", &d.endToEnd)
	for i := range d.periods {
		p := &d.periods[i]
		p.Acked, p.Deliveries = p.produce.total, p.endToEnd.total
		if p.Acked > 0 {
			p.ProduceP99 = p.produce.millisAt(0.99)
		}
		if p.Deliveries > 0 {
			p.E2EP99 = p.endToEnd.millisAt(0.99)
		}
		r.LoadTest.Phases = append(r.LoadTest.Phases, p.LoadPhase)
	}
}

// isAppliedBy reports whether the timeline brings a threshold that the script has skipped.
func (s Skipped) isAppliedBy(log *faultlog.Log) bool {
	return log != nil && slices.ContainsFunc(log.Expectations, func(x faultlog.Expectation) bool {
		return s.Name == x.Name || strings.HasSuffix(s.Name, ": "+x.Name) || x.Phase == faultlog.After && s.Name == "expect.after_heal."+x.Metric
	})
}
