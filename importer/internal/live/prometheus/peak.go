package prometheus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

// spikeFactor times the 99th percentile is a peak that may be an artefact.
const spikeFactor = 3

// DateLayout spells a moment in a note.
const DateLayout = "2006-01-02 15:04 UTC"

// windows returns an expression's one series in each window of the period, the oldest first. It requests a day at a time.
func (r *reader) windows(ctx context.Context, expression string) (points []model.SamplePair, err error) {
	for start := r.To.Add(-time.Duration(r.windowCount()-1) * r.Window); !start.After(r.To); start = start.Add(day) {
		end := start.Add(min(day-r.Window, r.To.Sub(start)))
		matrix, err := r.server.over(ctx, expression, v1.Range{Start: start, End: end, Step: r.Window})
		switch {
		case err != nil:
			return nil, err
		case len(matrix) == 0:
		case len(matrix) > 1 || len(matrix[0].Values) > int(end.Sub(start)/r.Window)+2:
			return nil, errNonsense
		default:
			points = append(points, matrix[0].Values...)
		}
	}
	return points, nil
}

func (r *reader) windowCount() int { return int(r.To.Sub(r.From) / r.Window) }

// value returns an expression's one sample, or 0 if it has none.
func (r *reader) value(ctx context.Context, expression string, at time.Time) (float64, error) {
	samples, err := r.server.at(ctx, expression, at)
	if len(samples) > 1 {
		return 0, errNonsense
	}
	if len(samples) == 0 {
		return 0, err
	}
	return float64(samples[0].Value), nil
}

func (r *reader) findPeak(ctx context.Context) error {
	points, err := r.windows(ctx, "sum("+r.writtenRates()+")")
	if err != nil {
		return err
	}
	if len(points) == 0 {
		return fmt.Errorf("no window of %s has the two scrapes that a rate needs. Choose a longer period with --since, or scrape more often",
			quantity.SecondsText(r.Window.Seconds()))
	}
	peak, sum := points[0], 0.0
	var values []float64
	for _, p := range points {
		if p.Value >= peak.Value { // of equal peaks, the latest has today's topics
			peak = p
		}
		sum, values = sum+float64(p.Value), append(values, float64(p.Value))
	}
	if peak.Value == 0 {
		return errors.New("no topic has received a record in the period. Choose a longer period with --since")
	}
	r.Peak, r.Average = peak.Timestamp.Time(), sum/float64(len(points))/float64(peak.Value)
	slices.Sort(values)
	if usual := values[len(values)*99/100]; float64(peak.Value) > spikeFactor*usual {
		r.Warn(fact.Origin{}, "The peak at %s is more than %d times the load of 99%% of the period. If it is a glitch, "+
			"leave it out with --since or --until.", r.Peak.UTC().Format(DateLayout), spikeFactor)
	}
	r.noteMissingWindows(points)
	return nil
}

// fallingShareMax is the share of its changes in which a counter may fall. A gauge falls in about half of its changes.
const fallingShareMax = 0.2

// checkCounters refuses series that have a counter's name and keep falling, because rate takes each fall for a restart.
func (r *reader) checkCounters(ctx context.Context) error {
	if !r.naming.hasMBeans() {
		return nil
	}
	const windows, restartsMax = 12, 2
	samples := r.selector(r.naming.written()) + r.window(windows)
	falling, err := r.value(ctx, fmt.Sprintf("sum(resets(%s) > %d) / sum(changes(%[1]s))", samples, restartsMax), r.Peak)
	if falling > fallingShareMax {
		return fmt.Errorf("%s keeps falling, so it is not the counter of one broker. Export the MBean's attribute Count, "+
			"and scrape each broker at its own address", r.naming.written().name)
	}
	return err
}
