package load

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
	"github.com/windtunnel/windtunnel/internal/check/percentile"
	"github.com/windtunnel/windtunnel/reports/document"
)

// Result is what one run measured, warm-up left out. As JSON it has the fields
// of the OpenMessaging Benchmark's result and, under names of our own, what that
// lacks: whether every acknowledged message was received.
type Result struct {
	Workload   *Workload
	Target     string
	Repeat     int // 1 is the first
	Begin      time.Time
	Seconds    float64  // that were measured
	Periods    []Period // one a second
	total      latencies
	Acked      int64  // of all messages, those of the warm-up too
	Failed     int64  // told the application that they failed
	Received   int64  // by all subscriptions together, each message once
	Duplicates int64  // received again by the same subscription
	Unsent     int64  // due in the time that was measured, and never sent: the system could not take the load
	Missing    int64  // acknowledged, and not received by some subscription
	FirstError string // what the first failed message was told
	published  int64  // acknowledged in the time that was measured
	consumed   int64
	recorded   *loadtest.Part
	findings   []string // of the check of a Kafka target's logs
}

// Period is one second of a run.
type Period struct {
	At                      time.Duration // its end, since the load began
	Acked, Failed, Received int64
	Backlog                 int64 // acknowledged and not yet received
	Warmup                  bool
	measured                bool
	length                  time.Duration
	latencies               *[3]loadtest.Packed // in the order of latencies.all; a pointer keeps the type comparable
}

// OK tells whether the run may be compared with others: no message was lost, none
// refused, all that were due were sent, and the check of the logs has passed.
func (r *Result) OK() bool {
	return r.Missing == 0 && r.Failed == 0 && r.Unsent == 0 && r.Acked > 0 && len(r.findings) == 0
}

// adopt completes the result with what the recorder has measured and checked.
func (r *Result) adopt(part *loadtest.Part) {
	part.Tool, part.Name, part.Target = loadtest.ToolBench, r.Workload.Name, r.Target
	r.recorded, r.total.publish, r.total.endToEnd = part, part.Produce.Histogram, part.EndToEnd.Histogram
	if part.Checked {
		for _, reason := range part.Result().Reasons {
			r.findings = append(r.findings, document.Clean(strings.TrimSuffix(reason.Text, ".")))
		}
	}
}

func (r *Result) title() string {
	return document.Clean(fmt.Sprintf("%s on %s, run %d", r.Workload.Name, r.Target, r.Repeat))
}

// PublishRate is the messages acknowledged in a second, mean of the run.
func (r *Result) PublishRate() float64 { return float64(r.published) / r.Seconds }

// ConsumeRate is the messages received in a second by all subscriptions.
func (r *Result) ConsumeRate() float64 { return float64(r.consumed) / r.Seconds }

// PublishMillis and EndToEndMillis are quantiles (0 to 100) of the latency from
// the intended send to the acknowledgement and to the receipt.
func (r *Result) PublishMillis(quantile float64) float64  { return millis(r.total.publish, quantile) }
func (r *Result) EndToEndMillis(quantile float64) float64 { return millis(r.total.endToEnd, quantile) }

// Histograms are the latencies of the whole run in microseconds, by name.
func (r *Result) Histograms() map[string]*hdrhistogram.Histogram {
	all := map[string]*hdrhistogram.Histogram{}
	for i, h := range r.total.all() {
		all[latencyNames[i]] = inMicros(h)
	}
	return all
}

// quantiles are those of the OpenMessaging Benchmark, with their names there.
var quantiles = []struct {
	name  string
	value float64
}{{"50pct", 50}, {"75pct", 75}, {"95pct", 95}, {"99pct", 99}, {"999pct", 99.9}, {"9999pct", 99.99}, {"99999pct", 99.999}, {"Max", 100}}

// MarshalJSON implements json.Marshaler.
func (r *Result) MarshalJSON() ([]byte, error) {
	w, samples := r.Workload, samplesOf(r.Periods)
	out := map[string]any{
		"workload": w.Name, "driver": r.Target, "messageSize": w.MessageSize, "topics": w.Topics,
		"partitions": w.PartitionsPerTopic, "producersPerTopic": w.ProducersPerTopic, "consumersPerTopic": w.ConsumerPerSubscription,
		"beginTime": r.Begin.UTC().Format(time.RFC3339), "repeat": r.Repeat, "seconds": r.Seconds,
		"acked": r.Acked, "failed": r.Failed, "received": r.Received, "duplicates": r.Duplicates, "unsent": r.Unsent, "missing": r.Missing, "firstError": r.FirstError, "ok": r.OK(),
		"aggregatedPublishRate": r.PublishRate(), "aggregatedConsumeRate": r.ConsumeRate(),
	}
	series := func(name string, of func(*sample) float64) {
		values := []float64{}
		for i := range samples {
			values = append(values, of(&samples[i]))
		}
		out[name] = values
	}
	series("publishRate", func(s *sample) float64 { return float64(s.acked) / s.seconds })
	series("publishErrorRate", func(s *sample) float64 { return float64(s.failed) / s.seconds })
	series("consumeRate", func(s *sample) float64 { return float64(s.received) / s.seconds })
	series("backlog", func(s *sample) float64 { return float64(s.backlog) })
	for i, m := range []struct {
		name, aggregated string
		unit             float64 // in nanoseconds: that benchmark has the delay in µs, the others in ms
	}{
		{"publishLatency", "aggregatedPublishLatency", 1e6},
		{"publishDelayLatency", "aggregatedPublishDelayLatency", 1e3},
		{"endToEndLatency", "aggregatedEndToEndLatency", 1e6},
	} {
		total := r.total.all()[i]
		series(m.name+"Avg", func(s *sample) float64 { return s.latencies[i].mean / m.unit })
		out[m.aggregated+"Avg"] = total.Mean() / m.unit
		table := map[string]float64{}
		for j, q := range quantiles {
			series(m.name+q.name, func(s *sample) float64 { return s.latencies[i].at[j] / m.unit })
			table[fmt.Sprint(q.value)] = float64(percentile.Of(total, q.value)) / m.unit
			out[m.aggregated+q.name] = table[fmt.Sprint(q.value)]
		}
		for _, point := range total.CumulativeDistribution() { // enough points for a chart
			table[fmt.Sprint(point.Quantile)] = float64(point.ValueAt) / m.unit
		}
		out[m.aggregated+"Quantiles"] = table
	}
	return json.Marshal(out)
}
