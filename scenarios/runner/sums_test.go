package runner

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: the figures of a report agree with each other: nothing is counted twice, and nothing
// left out. Method: runs in which records are lost, delivered again, given up and handed out
// although they are gone; what was counted apart must sum up.
func TestFiguresAddUp(t *testing.T) {
	testtier.Long(t)
	for name, s := range map[string]*spec.Scenario{
		"phantom": scenariotest.Open(t, "../museum/elect-trust-unclean-shutdown.yaml"),
		"lost":    isolated(t),
		"delivered again": loadText(t, strings.Replace(small, "enable.auto.commit: false", "enable.auto.commit: true", 1), safe,
			"[{ at: 13s, for: 5s, fault: kill, target: { clients: reader-1 } }]", "{}"),
		"given up": load(t, "{ acks: all, delivery.timeout.ms: 10000, request.timeout.ms: 5000, linger.ms: 0 }",
			"[{ at: 10s, for: 20s, fault: kill, target: { nodes: [broker-1, broker-2] } }, { at: 20s, for: 5s, fault: kill, target: { clients: reader-1 } }]", "{}"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			res := runSeed(t, s, uint64(s.Seed))
			n, series := &res.Records, reports.SeriesPoint{}
			for _, p := range res.Series {
				series.Acked, series.Delivered, series.Errors = series.Acked+p.Acked, series.Delivered+p.Delivered, series.Errors+p.Errors
			}
			told := int64(0)
			for _, count := range res.ClientErrors {
				told += count
			}
			if name == "delivered again" && n.Redelivered == 0 {
				t.Error("nothing was delivered again")
			}
			l := &res.Latency
			for _, c := range []struct {
				name      string
				got, want int64
			}{
				{"offered records with a fate", n.Acked + n.Failed + n.Unknown, n.Offered},
				{"errors", res.ProduceErrors, n.Failed + n.Unknown}, {"errors by text", told, res.ProduceErrors},
				{"acked by second", series.Acked, n.Acked}, {"delivered by second", series.Delivered, l.E2E.Whole.Count}, {"errors by second", series.Errors, res.ProduceErrors},
				{"latencies of acked", l.Produce.Whole.Count, n.Acked}, {"in phases", l.Produce.Outside.Count + l.Produce.During.Count, n.Acked},
				{"before and after", l.Produce.Before.Count + l.Produce.After.Count, l.Produce.Outside.Count},
				{"latencies of first deliveries", l.E2E.Whole.Count, n.Deliveries - n.Redelivered}, {"delivered", n.Delivered, res.Groups[0].Account.Delivered},
				{"lost", res.RPO.Records, n.Lost},
			} {
				if c.got != c.want {
					t.Errorf("%s: %d, want %d", c.name, c.got, c.want)
				}
			}
			for _, h := range res.Histograms {
				logged := int64(0)
				if h.Intervals == nil {
					continue
				}
				for interval := range h.Intervals {
					logged += interval.TotalCount()
				}
				if logged != h.Hist.TotalCount() {
					t.Errorf("%s: %d values by second of %d", h.Name, logged, h.Hist.TotalCount())
				}
			}
		})
	}
}
