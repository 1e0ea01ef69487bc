package lab

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/guarantee"
	"github.com/windtunnel/windtunnel/reports"
)

// Figure measures one symptom in any run of a scenario's variants.
type Figure struct {
	Name string // see reports.Effect.Figure
	Unit reports.Unit
	// MoreIsBetter is set for a threshold with a lower bound.
	MoreIsBetter bool
	measure      func(*reports.Result) Reading
}

// Reading is a figure's value in one run.
type Reading struct {
	Value float64 // +Inf for what did not end, or could not be measured
	Gone  bool    // the symptom is
}

// Reported is the value as reports have it.
func (r Reading) Reported() float64 {
	if math.IsInf(r.Value, 0) {
		return reports.Never
	}
	return r.Value
}

// Of reads the figure from a trial. One that is not complete is as bad as can be.
func (f *Figure) Of(t *Trial) Reading {
	if !t.Complete() {
		return f.worst()
	}
	return f.measure(t.Result)
}

func (f *Figure) worst() Reading {
	if f.MoreIsBetter {
		return Reading{}
	}
	return Reading{Value: math.Inf(1)}
}

// A reading is better than another by clearGain of the larger one, or by slightGain if that ends the symptom.
const (
	clearGain  = 0.2
	slightGain = 0.05
)

// Better reports whether a reading is noticeably better than another.
func (f *Figure) Better(a, b Reading) bool {
	gain := clearGain
	if a.Gone && !b.Gone {
		gain = slightGain
	}
	if f.MoreIsBetter {
		return b.Value < a.Value*(1-gain)
	}
	return a.Value < b.Value*(1-gain)
}

// Worse reports whether a reading is worse than another at all.
func (f *Figure) Worse(a, b Reading) bool {
	return a.Value != b.Value && (a.Value > b.Value) != f.MoreIsBetter
}

// FigureOf returns the figure of a cause's first symptom; nil if it has none that runs can be compared by.
func FigureOf(r *reports.Result, c *reports.Cause) *Figure {
	switch s := c.Explains[0]; s.Kind {
	case reports.SymptomThreshold:
		i := slices.IndexFunc(r.Thresholds, func(t reports.Threshold) bool { return t.Name == s.Name && t.Phase == s.Phase })
		if i >= 0 {
			return OfThreshold(&r.Thresholds[i], false)
		}
	case reports.SymptomGuarantee:
		return ofGuarantee(s.Name)
	case reports.SymptomFinding:
		if slices.Contains(c.Explains, reports.Symptom{Kind: reports.SymptomLoss, Name: c.Partition}) {
			return Lost // which says more than the finding behind it
		}
		return ofEvent("the checkers no longer find that anomaly", func(r *reports.Result) bool {
			return slices.ContainsFunc(r.Anomalies, func(a reports.Finding) bool { return a.Kind == s.Name })
		})
	case reports.SymptomStuck:
		return ofEvent(s.Name+" recovers", func(r *reports.Result) bool {
			return slices.ContainsFunc(r.Stuck, func(stuck reports.Stuck) bool { return stuck.Name == s.Name })
		})
	case reports.SymptomReason:
		if f := ofHarms[reports.ReasonKind(s.Name)]; f != nil {
			return f
		}
		return ofEvent(cmp.Or(withoutReason[reports.ReasonKind(s.Name)], "that does not happen"), func(r *reports.Result) bool { return r.HasReason(reports.ReasonKind(s.Name)) })
	case reports.SymptomLoss:
		if s.Name == c.Group {
			return ofCount("the number of records that groups miss", missedWhileRunning)
		}
		return Lost
	case reports.SymptomHalt:
		return ofEvent("no node halts", func(r *reports.Result) bool { return len(r.Halts)+len(r.FailedDisks) > 0 })
	case reports.SymptomStall:
		if s.Name == c.Group {
			return ofCount("the number of records that groups miss", missed)
		}
		return ofStall(c)
	}
	return nil
}

// withoutReason says what holds in a run that lacks a reason.
var withoutReason = map[reports.ReasonKind]string{
	reports.NoProgress:        "the cluster recovers",
	reports.ResourceExhausted: "the brokers stay within their limits",
	reports.MetadataLost:      "the cluster keeps its metadata",
	reports.BootstrapLost:     "the clients find the cluster again",
	reports.NotLinearizable:   "the history is linearizable",
	reports.RecordsSkipped:    "no group skips a record",
}

// metricNouns name the metrics for which a word is better than the name.
var metricNouns = map[string]string{
	"produce_unavailability": "the stall", "fetch_unavailability": "the stall", "consumer_lag": "the lag",
	"produce_errors": "the number of errors", "lost_records": "the number of lost records", "rebalances": "the number of rebalances",
}

// OfThreshold returns the figure of a missed threshold. With anyPhase it takes the worst of the thresholds of that name.
func OfThreshold(missed *reports.Threshold, anyPhase bool) *Figure {
	spelled := strings.Join(strings.Fields(missed.Metric+" "+missed.Series+" "+missed.Stat), " ")
	f := &Figure{Name: cmp.Or(metricNouns[missed.Metric], spelled), Unit: missed.Unit}
	switch missed.Compare {
	case reports.Within:
		f.Name = "the time until " + missed.Metric + " recovers"
	case reports.AtLeast, reports.Above, reports.NotEqual:
		f.MoreIsBetter = true
	case reports.EqualTo:
		f.MoreIsBetter = missed.Value != nil && *missed.Value != reports.Never && *missed.Value < missed.Limit
	default:
	}
	f.measure = func(r *reports.Result) Reading {
		worst, found := Reading{Gone: true}, false
		for _, t := range r.Thresholds {
			if !t.AssertsSameAs(missed) || !anyPhase && t.Phase != missed.Phase || anyPhase && t.Value == nil {
				continue
			}
			reading := f.worst()
			if t.Value != nil && *t.Value != reports.Never {
				reading = Reading{Value: *t.Value, Gone: t.Held}
			}
			if !found || f.Worse(reading, worst) {
				worst, found = reading, true
			}
		}
		return worst
	}
	return f
}

// Lost is the number of acknowledged records that are gone.
var Lost = ofCount("the number of lost records", func(r *reports.Result) int64 { return r.Records.Lost })

// ofHarms has the figures of the reasons that count records.
var ofHarms = map[reports.ReasonKind]*Figure{
	reports.RecordsLost:       Lost,
	reports.RecordsDuplicated: ofCount("the number of duplicated records", func(r *reports.Result) int64 { return r.Records.Duplicated }),
	reports.RecordsReordered:  ofCount("the number of reordered records", func(r *reports.Result) int64 { return r.Records.Reordered }),
}

func ofGuarantee(name string) *Figure {
	switch name {
	case guarantee.ClaimNoLostAcks:
		return Lost
	case "all_read":
		return ofCount("the number of records that groups miss", missed)
	}
	return ofEvent(name+" holds", func(r *reports.Result) bool {
		checked := lists.Filter(r.Claims, func(c reports.Claim) bool { return c.Name == name && (c.Made || c.Observed != "") })
		isKept := func(c reports.Claim) bool { return c.Made && c.Held || c.Observed == reports.Kept }
		return len(checked) == 0 || len(lists.Filter(checked, isKept)) < len(checked)
	})
}

// missed counts the records that groups had not received in the end.
func missed(r *reports.Result) (records int64) {
	for _, g := range r.Groups {
		records += g.Unread + g.GivenUp
	}
	for _, p := range r.PassedOver {
		records += p.Records
	}
	return records
}

// missedWhileRunning leaves out the records that a group has skipped by its own setting, before it started. They are no harm.
func missedWhileRunning(r *reports.Result) int64 {
	records := missed(r)
	for _, p := range r.PassedOver {
		records -= p.NotRunning
	}
	return records
}

func ofCount(name string, count func(*reports.Result) int64) *Figure {
	return &Figure{Name: name, Unit: reports.UnitCount, measure: func(r *reports.Result) Reading {
		return Reading{Value: float64(count(r)), Gone: count(r) == 0}
	}}
}

func ofEvent(ifGone string, happened func(*reports.Result) bool) *Figure {
	return &Figure{Name: ifGone, Unit: reports.UnitYesOrNo, measure: func(r *reports.Result) Reading {
		if happened(r) {
			return Reading{Value: 1}
		}
		return Reading{Gone: true}
	}}
}

// ofStall is the longest stall, on the side of a cause, that overlaps its time. Another seed may stall another partition.
func ofStall(c *reports.Cause) *Figure {
	state, text, from, to := reports.StateProduceStall, "", c.FromSeconds, c.ToSeconds
	if c.Group != "" {
		state, text = reports.StateFetchStall, "group "+c.Group
	}
	return &Figure{Name: "the stall", Unit: reports.UnitSeconds, measure: func(r *reports.Result) Reading {
		longest := 0.0
		for i := 0; r.Timeline != nil && i < len(r.Timeline.Lanes); i++ {
			for _, m := range r.Timeline.Lanes[i].Marks {
				if m.State == state && m.Text == text && m.FromSeconds < to && from < m.ToSeconds {
					longest = max(longest, m.ToSeconds-m.FromSeconds)
				}
			}
		}
		return Reading{Value: longest, Gone: longest == 0}
	}}
}
