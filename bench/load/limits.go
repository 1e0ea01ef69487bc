package load

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/reports/gate"
)

// latencyLimit is the most that a percentile of a run may be.
type latencyLimit struct {
	endToEnd bool
	name     string // such as p99
	percent  float64
	most     time.Duration
}

// parseLimits reads the values of a flag, such as p99=20ms.
func parseLimits(flag string, texts []string, endToEnd bool) (limits []latencyLimit, err error) {
	for _, text := range texts {
		name, value, _ := strings.Cut(strings.NewReplacer("<=", "=", "<", "=", " ", "").Replace(text), "=")
		var most quantity.DurationFlag
		percent, known := percentOf(name)
		if !known || most.Set(value) != nil || most <= 0 {
			return nil, fmt.Errorf("--%s %q: write a percentile or max, and a time with its unit, such as p99=20ms or p99.9=1s,max=5s", flag, text)
		}
		limits = append(limits, latencyLimit{endToEnd, name, percent, time.Duration(most)})
	}
	return limits, nil
}

func percentOf(name string) (percent float64, ok bool) {
	number, isPercentile := strings.CutPrefix(strings.ToLower(name), "p")
	if strings.HasPrefix(number, "99") && len(number) > 2 && !strings.Contains(number, ".") {
		number = "99." + number[2:] // p999
	}
	if name == "max" {
		return 100, true
	}
	percent, err := strconv.ParseFloat(strings.Trim(number, "()"), 64)
	return percent, isPercentile && err == nil && percent > 0 && percent <= 100
}

func (l latencyLimit) judge(r *Result) loadtest.Threshold {
	metric, latencies := "publish latency", r.total.publish
	if l.endToEnd {
		metric, latencies = "end-to-end latency", r.total.endToEnd
	}
	measured := millis(latencies, l.percent)
	return loadtest.Threshold{
		Metric: metric, Source: fmt.Sprintf("%s<=%v", l.name, l.most), Value: measured, Millis: true,
		Failed: measured > loadtest.Millis(l.most), Empty: latencies.TotalCount() == 0,
	}
}

// missedLimits returns an error for each limit that a run has not met.
func missedLimits(r *Result, limits []latencyLimit) (err error) {
	for _, limit := range limits {
		switch t := limit.judge(r); {
		case t.Empty:
			err = errors.Join(err, fmt.Errorf("%s: %s %s: no record was measured", r.title(), t.Metric, t.Source))
		case t.Failed:
			err = errors.Join(err, fmt.Errorf("%s: %s %s: measured %.2f ms", r.title(), t.Metric, t.Source, t.Value))
		}
	}
	return err
}

// baseline is what a campaign is compared with.
type baseline struct {
	files []string
	runs  []*gate.Runs
	limit float64
}

// readBaseline reads it before the campaign, which may write into the same directory.
func readBaseline(dir, maxRegression string) (*baseline, error) {
	limit, err := gate.ParseLimit(maxRegression)
	if err != nil {
		return nil, err
	}
	dirs, err := reports.Find(dir)
	if err != nil {
		return nil, fmt.Errorf("--baseline: %w", err)
	}
	b := &baseline{limit: limit}
	for _, one := range dirs {
		r, err := reports.ReadFigures(one)
		if err != nil {
			return nil, fmt.Errorf("--baseline: %w", err)
		}
		b.runs = gate.Add(b.runs, dir, r)
		b.files = append(b.files, filepath.Join(one, reports.FileResult))
	}
	return b, nil
}

// errUndecided has exit status 3.
var errUndecided = errors.New("the comparison with the baseline is inconclusive")

// compare prints the comparison, and returns an error unless it passes.
func (b *baseline) compare(w io.Writer, results []*Result) error {
	var candidates []*gate.Runs
	for _, r := range results {
		candidates = gate.Add(candidates, "", r.report(nil))
	}
	result := gate.Compare(b.runs, candidates, b.limit)
	_, _ = fmt.Fprint(w, "\n", result.Text(false))
	switch result.Verdict {
	case reports.Pass:
		return nil
	case reports.Fail:
		return errors.New("the comparison with the baseline has failed")
	}
	return errUndecided
}
