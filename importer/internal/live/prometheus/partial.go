package prometheus

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/prometheus/common/model"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

const (
	// gapShareMin is the share of the period, or of the partitions, from which missing samples are a gap.
	gapShareMin = 0.01
	// doubledFactor times the partitions is more leaders than elections between two scrapes explain.
	doubledFactor = 1.5
)

// notePartial notes that the real load may be higher than the metrics show.
func (r *reader) notePartial(format string, args ...any) {
	r.Gap(fact.Origin{}, fact.InCapacity, format, args...)
}

// noteMissing adds a gap, or only a warning if the windows are few. The format takes the windows' length and their percentage first.
func (r *reader) noteMissing(windows int, format string, args ...any) {
	share := float64(windows) / float64(r.windowCount())
	args = append([]any{quantity.SecondsText(float64(windows) * r.Window.Seconds()), math.Round(1000*share) / 10}, args...)
	if share >= gapShareMin {
		r.notePartial(format+" Choose a complete period with --since and --until.", args...)
	} else if windows > 0 {
		r.Warn(fact.Origin{}, format, args...)
	}
}

// noteMissingWindows takes the windows that have a load.
func (r *reader) noteMissingWindows(points []model.SamplePair) {
	first := points[0].Timestamp.Time()
	before := max(int(first.Sub(r.From)/r.Window)-1, 0)
	r.noteMissing(before, "Prometheus lacks the first %s (%g%%) of the period: the metrics begin only at %s.",
		first.UTC().Format(time.RFC3339))
	r.noteMissing(r.windowCount()-before-len(points), "Prometheus has no samples for %s (%g%%) of the period. A higher peak may lie there.")
}

// findSilentBrokers looks for brokers that were not scraped, and whose load is thus missing from the sums.
func (r *reader) findSilentBrokers(ctx context.Context) error {
	if !r.naming.hasMBeans() {
		r.HasAllBrokers = true // a client reads the offsets from every leader
		return nil
	}
	present := "count_over_time(" + r.selector(r.naming.brokerGauge("PartitionCount")) + r.window(1) + ")"
	points, err := r.windows(ctx, "count("+r.once(present)+")")
	if err != nil {
		return err
	}
	r.noteBrokerCounts(points)
	atPeak, err := r.countLeaders(ctx, r.Peak)
	if err != nil {
		return err
	}
	atEnd, err := r.countLeaders(ctx, r.To)
	r.noteLeaders(atPeak, atEnd)
	return err
}

// noteBrokerCounts takes the number of scraped brokers in each window.
func (r *reader) noteBrokerCounts(points []model.SamplePair) {
	if len(points) == 0 {
		r.notePartial("Prometheus lacks %s, so simrun cannot tell whether every broker was scraped. Export that MBean.",
			r.naming.brokerGauge("PartitionCount"))
		return
	}
	var counts []int
	for _, p := range points {
		counts = append(counts, count(p.Value))
	}
	slices.Sort(counts)
	// The highest count is too high, because a broker that restarts at a new address counts twice in that window.
	usual := max(counts[len(counts)/2], r.Brokers)
	fewer, _ := slices.BinarySearch(counts, usual)
	r.noteMissing(fewer, "For %s (%g%%) of the period, Prometheus has samples of fewer than %d brokers. "+
		"If the others were running, a higher peak may lie there.", usual)
}

// leadership compares the partitions that the scraped brokers store with those that they lead. What is unknown is 0.
type leadership struct {
	stored float64
	// Leaders move between the scrapes of two brokers, so these sum each broker's extremes in a window.
	ledAtLeast, ledAtMost float64
}

func (r *reader) countLeaders(ctx context.Context, at time.Time) (l leadership, err error) {
	logs := r.selector(r.naming.gauge(logBean, "Size").where("topic", "!=", "__cluster_metadata"))
	if l.stored, err = r.value(ctx, "count(count by (topic, partition) ("+logs+"))", at); err != nil {
		return l, err
	}
	leaders := r.selector(r.naming.brokerGauge("LeaderCount")) + r.window(1)
	if l.ledAtLeast, err = r.value(ctx, "sum("+r.once("min_over_time("+leaders+")")+")", at); err != nil {
		return l, err
	}
	l.ledAtMost, err = r.value(ctx, "sum("+r.once("max_over_time("+leaders+")")+")", at)
	return l, err
}

// noteLeaders finds a broker that is never scraped: its followers store partitions that no scraped broker leads.
func (r *reader) noteLeaders(moments ...leadership) {
	isProven := slices.ContainsFunc(r.Topics, func(t Topic) bool { return t.Replicas > 1 })
	for _, l := range moments {
		switch {
		case l.stored == 0 || l.ledAtMost == 0:
			isProven = false
			r.Warn(fact.Origin{}, "Prometheus lacks LeaderCount or the sizes of the logs, so simrun cannot find a broker that is "+
				"never scraped. Check that the cluster has %s.", plural.Of(r.Brokers, "broker"))
		case l.stored-l.ledAtMost >= gapShareMin*l.stored:
			r.notePartial("The scraped brokers lead only %.0f of their %.0f partitions, so the load of the other leaders is missing. "+
				"Scrape every broker, and check that --prometheus-select leaves out none.", l.ledAtMost, l.stored)
			return
		case l.ledAtLeast >= doubledFactor*l.stored:
			r.Warn(fact.Origin{}, "The scraped brokers lead %.0f partitions, and Prometheus has the logs of only %.0f. "+
				"Either some brokers count twice, or the series of some topics are dropped.", l.ledAtLeast, l.stored)
			return
		}
	}
	r.HasAllBrokers = isProven
}
