package verdict

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/reports"
)

// Goal: on Apache Kafka's code, a threshold on speed has the outcome of the run on our broker, and is never passed without one.
func TestSpeedOnKafkaComesFromTheModel(t *testing.T) {
	for _, limit := range []string{
		always + `produce_latency="p99<1s"`, during + `produce_throughput=">=1kB/s"`, always + `broker_start_time="max<1m"`,
		`expect.after_heal.produce_latency={ reach: baseline, within: 1m }`,
	} {
		changes := []string{fault, limit}
		own := decide(t, changes, nil).Thresholds[0]
		with := func(change func(*reports.Threshold)) []reports.Threshold {
			changed := own
			changed.Held, changed.Measured = true, "1"
			change(&changed)
			return []reports.Threshold{changed}
		}
		for name, c := range map[string]struct {
			modelled []reports.Threshold
			want     reports.Verdict
		}{
			"held":          {with(func(*reports.Threshold) {}), reports.Pass},
			"missed":        {with(func(x *reports.Threshold) { x.Held = false }), reports.Fail},
			"undecided":     {with(func(x *reports.Threshold) { x.Undecided = true }), reports.Inconclusive},
			"another name":  {with(func(x *reports.Threshold) { x.Name = "other" }), reports.Inconclusive},
			"another phase": {with(func(x *reports.Threshold) { x.Phase = "other" }), reports.Inconclusive},
			"no model":      {nil, reports.Inconclusive},
		} {
			res := decide(t, changes, func(s *scripted) { s.run.OnKafka, s.run.Modelled = true, c.modelled })
			saysSo := strings.Contains(strings.Join(res.NotChecked, " "), "only on Windtunnel's broker")
			if res.Verdict != c.want || saysSo != (c.want != reports.Inconclusive) {
				t.Errorf("%s, %s: %s %q %q", limit, name, res.Verdict, res.ReasonTexts(), res.NotChecked)
			}
		}
	}
}

// Goal: Apache Kafka's code decides a threshold on a timeout itself, and cannot pass a named guarantee about its replicas.
func TestWhatKafkaDecides(t *testing.T) {
	onKafka := func(s *scripted) { s.run.OnKafka = true }
	res := decide(t, []string{fault, during + `produce_unavailability="max<=5s"`}, func(s *scripted) { onKafka(s); stall(11, 20)(s) })
	if !res.HasReason(reports.ThresholdMissed) {
		t.Errorf("%s %q", res.Verdict, res.ReasonTexts())
	}
	res = decide(t, []string{fault, "expect.safety=[no_phantom_reads]"}, func(s *scripted) { onKafka(s); s.Counts.Phantoms = 1 })
	if res.Verdict != reports.Fail {
		t.Errorf("with a phantom: %s %q", res.Verdict, res.ReasonTexts())
	}
	for guarantee, want := range map[string]reports.Verdict{
		"no_divergent_replicas": reports.Inconclusive, "no_lost_acks": reports.Pass, "no_phantom_reads": reports.Pass,
	} {
		if res := decide(t, []string{fault, "expect.safety=[" + guarantee + "]"}, onKafka); res.Verdict != want {
			t.Errorf("%s: %s %q", guarantee, res.Verdict, res.ReasonTexts())
		}
	}
}
