package metric

import (
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// secondsMax bounds the series of a run to a day. Later seconds are in the histograms only.
const secondsMax = 24 * 3600

// Sampler samples a run once a second, for its time series, its lag, and the states that after_heal waits for.
type Sampler struct {
	Series     []reports.SeriesPoint
	Recoveries []Recovery // of after_heal
	Lag        Recovery   // the lag is back at its baseline, whether after_heal waits for that or not

	history   *history.History
	last      clock.Instant // of the last sample
	baseline  []int64       // the lags before the first fault
	peakAcked int64         // the most records of a second before the first fault
	total     Amounts       // the lag of all partitions
	worst     Amounts       // the lag of the partition that is worst at the time
	groups    []*Amounts    // by group; nil unless a threshold needs it
	uploadLag *Amounts      // nil without a tiered topic
}

// Health is the state of the cluster at a sample. A real run knows less of it, and leaves the rest zero.
type Health struct {
	Partitions, Replicas         int
	Online                       int   // partitions whose leader runs and knows that it leads
	Preferred                    int   // partitions that their preferred replica leads
	InSync                       int   // replicas
	UnderReplicated, UnderMinISR int   // partitions
	MirrorLag                    int64 // of all mirrors, in records
	UploadLag                    int64 // of all tiered partitions, in bytes
	// LoadOver is set once the duration is over and no batch is in flight.
	LoadOver bool
	// HasPaused is set if a garbage collection of a broker has delayed records of the last second.
	HasPaused bool
}

// NewSampler prepares a history, which must still be empty, for the thresholds of its scenario.
func NewSampler(h *history.History) *Sampler {
	addHistograms(h)
	s := &Sampler{history: h, last: history.Origin, groups: make([]*Amounts, len(h.Groups))}
	s.Lag = NewRecovery(spec.Recovery{Name: consumerLag, Baseline: true, Within: lagWithin})
	for _, want := range h.Plan.Expect.AfterHeal {
		if s.Recoveries = append(s.Recoveries, NewRecovery(want)); want.Name == consumerLag {
			s.Lag.Want = want
		}
	}
	if h.Plan.HasTieredTopic() {
		s.uploadLag = new(Amounts)
	}
	for i, g := range h.Groups {
		if Asserted(h.Plan, "consumer_lag", g.Name) {
			s.groups[i] = new(Amounts)
		}
	}
	return s
}

// Sample takes the sample of a whole second of the scenario, the first at history.Origin.
func (s *Sampler) Sample(now clock.Instant, health Health) {
	h := s.history
	s.last = now
	p, in := s.point(now, health), h.Faults.PhaseOf(now)
	s.total.Record(in, p.Lag)
	s.worst.Record(in, p.WorstLag)
	if s.uploadLag != nil {
		s.uploadLag.Record(in, health.UploadLag)
	}
	for i, lags := range s.groups {
		if lags == nil {
			continue
		}
		if lag, _, counts := h.Lag(h.Groups[i]); counts {
			lags.Record(in, lag)
		}
	}
	if now <= h.Faults.First() {
		s.baseline = append(s.baseline, p.Lag)
		s.peakAcked = max(s.peakAcked, p.Acked)
	}
	heal := h.Faults.LastHeal()
	s.Lag.Sample(now, heal, s.holds(&s.Lag, health, &p))
	for i := range s.Recoveries {
		r := &s.Recoveries[i]
		r.Sample(now, heal, s.holds(r, health, &p))
	}
}

// Close adds the second in which the run ends to the series.
func (s *Sampler) Close(health Health) {
	if now := s.history.Now(); now > s.last {
		s.point(now, health)
	}
}

// PeakLag is the highest lag of any sample.
func (s *Sampler) PeakLag() int64 { return s.total.most }

// point ends a second. Its counts are those of that second, and its states those at its end.
func (s *Sampler) point(now clock.Instant, health Health) reports.SeriesPoint {
	h := s.history
	p := reports.SeriesPoint{Second: int64(now.Sub(history.Origin)-1) / int64(time.Second), UnderReplicated: health.UnderReplicated}
	p.MirrorLag = health.MirrorLag
	for _, g := range h.Groups {
		total, worst, _ := h.Lag(g)
		p.Lag, p.WorstLag = p.Lag+total, max(p.WorstLag, worst)
	}
	if now == history.Origin {
		return p // no second lies before it
	}
	second := &h.Counts.Second
	p.Acked, p.Delivered, p.Errors = second.Acked, second.Delivered, second.Errors
	second.Acked, second.Delivered, second.Errors = 0, 0, 0
	if h.Beside == nil {
		p.ProduceP50, p.ProduceP99, p.ProduceMax = h.Produce.EndSecond(p.Second)
		_, p.E2EP99, _ = h.EndToEnd.EndSecond(p.Second)
	}
	if len(s.Series) < secondsMax {
		s.Series = append(s.Series, p)
	}
	return p
}
