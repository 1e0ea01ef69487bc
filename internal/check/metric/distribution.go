package metric

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/phase"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

const perPartition = "per_partition"

// Asserted reports whether a scenario has a threshold on a series of a metric.
func Asserted(s *plan.Cluster, metric, series string) bool {
	is := func(a spec.Assertion) bool { return a.Metric == metric && a.Series == series }
	return slices.ContainsFunc(s.Expect.DuringFault, is) || slices.ContainsFunc(s.Expect.Thresholds, is)
}

// addHistograms gives partitions and clients histograms of their own where a threshold needs them. They cost memory,
// and time for every record.
func addHistograms(h *history.History) {
	own := func(metric, series string) *phase.Latency {
		if Asserted(h.Plan, metric, series) {
			return &phase.Latency{}
		}
		return nil
	}
	for t := range h.Topics {
		for i := range h.Topics[t].Partitions {
			p := &h.Topics[t].Partitions[i]
			p.ProduceLatency, p.EndToEndLatency = own("produce_latency", perPartition), own("e2e_latency", perPartition)
		}
	}
	for _, c := range h.ProducersNamed("") {
		c.Latency = own("produce_latency", c.Name)
	}
	for _, c := range h.ConsumersNamed("") {
		c.Latency = own("e2e_latency", c.Name)
	}
}

func (q *query) produceLatency() Value {
	return q.latency(q.Produce, q.ProducersNamed(q.Series), func(p *history.Partition) *phase.Latency { return p.ProduceLatency })
}

func (q *query) endToEndLatency() Value {
	return q.latency(q.EndToEnd, q.ConsumersNamed(q.Series), func(p *history.Partition) *phase.Latency { return p.EndToEndLatency })
}

// latency is a statistic of all records, of those of some clients, or of the partition that is worst.
func (q *query) latency(all *history.Latency, clients []*history.Clients, of func(*history.Partition) *phase.Latency) Value {
	switch {
	case q.Series == "":
		return q.statistic(all.Sum(q.period.Phases()...))
	case q.Series != perPartition:
		return q.statistic(clients[0].Latency.Sum(q.period.Phases()...))
	}
	var worst Value
	for t := range q.Topics {
		for p := range q.Topics[t].Partitions {
			v := q.statistic(of(&q.Topics[t].Partitions[p]).Sum(q.period.Phases()...))
			if v.Known && (!worst.Known || q.Compare.Worse(v.Amount, worst.Amount, q.Limit) > 0) {
				worst, worst.Where = v, history.PartitionName(q.Topics[t].Name, int32(p))
			}
		}
	}
	return worst
}

func (q *query) consumerLag() Value {
	lag := &q.sampler.total
	if q.Series == perPartition {
		lag = &q.sampler.worst
	} else if q.Series != "" {
		lag = q.sampler.groups[q.Group(q.Series).Number]
	}
	return q.statistic(lag.sum(q.period.Phases()...))
}

func (q *query) uploadLag() Value {
	if q.sampler.uploadLag == nil {
		return Value{}
	}
	return q.statistic(q.sampler.uploadLag.sum(q.period.Phases()...))
}

var percentiles = map[string]float64{"p50": 50, "p75": 75, "p90": 90, "p95": 95, "p99": 99, "p999": 99.9, "p9999": 99.99}

func (q *query) statistic(h *phase.Histogram) Value {
	switch {
	case h.TotalCount() == 0:
		return Value{}
	case q.Stat == "min":
		return known(h.Least())
	case q.Stat == "max":
		return known(h.Most())
	case q.Stat == "mean":
		return known(h.MeanAt(q.Limit))
	}
	return known(h.QuantileAt(percentiles[q.Stat], q.Limit))
}

// throughput is the bytes that clients sent or received in a second of the time in which they ran.
func (q *query) throughput(clients []*history.Clients) Value {
	from, to, bytes := clock.Never, clock.Instant(0), int64(0)
	for _, c := range clients {
		end := min(c.To, q.Now())
		if c.IsCounted && c.LastResponse > c.From && q.Counts.Acked == q.Counts.Offered { // it has sent its records early
			end = c.LastResponse
		}
		from, to, bytes = min(from, c.From), max(to, end), bytes+c.Bytes.In(q.period)
	}
	if from >= to {
		return Value{}
	}
	lasted := q.Faults.Overlap(from, to)
	if q.period == history.Outside {
		lasted = to.Sub(from) - lasted
	}
	if lasted <= 0 {
		return Value{}
	}
	return known(int64(float64(bytes) / lasted.Seconds()))
}

// throttleTime is the mean or the maximum of throttle_time_ms in the responses to some clients.
func (q *query) throttleTime(clients []*history.Clients) Value {
	var responses, sum int64
	var longest time.Duration
	for _, c := range clients {
		responses, sum = responses+c.Responses.In(q.period), sum+c.Throttled.In(q.period)
		for _, p := range q.period.Phases() {
			longest = max(longest, c.LongestThrottle[p])
		}
	}
	switch {
	case responses == 0:
		return Value{}
	case q.Stat == "max":
		return known(int64(longest))
	}
	return known(sum / responses)
}
