package kafka

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"

	"go.k6.io/k6/errext"
	"go.k6.io/k6/errext/exitcodes"
	"go.k6.io/k6/metrics"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/internal/text/secret"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
	"github.com/windtunnel/windtunnel/reports"
)

// nameTag is the test-wide tag that names the report. Without it the script's file does.
const nameTag = "test"

// errorIn returns the error in the data of an event, whose type is internal to k6.
func errorIn[T any](data T) error {
	if fields := reflect.Indirect(reflect.ValueOf(data)); fields.Kind() == reflect.Struct && fields.FieldByName("Error").IsValid() {
		err, _ := fields.FieldByName("Error").Interface().(error)
		return err
	}
	return nil
}

// reportDir returns "" if no report is wanted. Each execution segment has a directory of its own.
func (r *run) reportDir() string {
	dir := r.env[reportVariable]
	if dir == "" || r.test == nil || r.test.segment == "" {
		return dir
	}
	return filepath.Join(dir, "segment-"+strings.NewReplacer("/", "of", ":", "-").Replace(r.test.segment))
}

// clearReport keeps an earlier report from being taken for that of a run which is killed.
func (r *run) clearReport() {
	// Writing the report will say what is wrong. The directory above a segment's may have an earlier merge.
	_, _ = reportOutput(r.reportDir()).Clear(), reportOutput(r.env[reportVariable]).Replace()
}

func reportOutput(dir string) output.Dir {
	return output.Dir{Path: dir, Kind: output.Report, Flag: reportVariable}
}

func (r *run) report(exit error) {
	part := r.part
	if part == nil {
		part = new(loadtest.NewPart(r.recorder.Generator()))
		part.Checked = true
	}
	part.Tool, part.Name = loadtest.ToolK6, scriptName(os.Args)
	if r.test != nil {
		part.Name, part.Segment = cmp.Or(r.test.name, part.Name), r.test.segment
		part.Thresholds = r.thresholds(part)
	}
	part.ScriptErrors, part.FirstScriptError = r.exceptions.count, r.exceptions.first
	if dropped := r.registry.Get(metrics.DroppedIterationsName); dropped != nil {
		part.Dropped = int64(dropped.Sink.Format(time.Second)["count"])
	}
	noteExit(part, exit)
	secrets := secret.OfProcess() // a script's errors can quote its logins
	part.Failure, part.FirstScriptError = secrets.Hide(part.Failure), secrets.Hide(part.FirstScriptError)
	secret.HideInFields(secrets, &part.Errors)
	result, dir := part.Result(), r.reportDir()
	if dir == "" {
		r.warn(result, exit)
		return
	}
	fmt.Fprint(os.Stderr, "\n", textlayout.ForTerminal(os.Stderr, reports.Brief(result, false)))
	if err := part.Write(dir, result); err != nil {
		r.logger.Errorf("%s: %s", reportVariable, strings.ReplaceAll(err.Error(), "--out", reportVariable))
		return
	}
	fmt.Fprintf(os.Stderr, "Report   %s\n", filepath.Join(dir, reports.FilePage))
	if exit == nil && result.Verdict != reports.Pass {
		r.logger.Warn(exitsWithZero)
	}
}

const exitsWithZero = "k6 exits with 0 all the same, since no threshold has failed; DEFAULT_THRESHOLDS fail on loss"

// warn says what k6's summary does not.
func (r *run) warn(result *reports.Result, exit error) {
	for _, reason := range result.Reasons {
		switch reason.Kind {
		case reports.RecordsLost, reports.GuaranteeViolated, reports.NotLinearizable, reports.NotFullyRead, reports.CheckerUndecided:
			r.logger.Warn(reason.Text)
		}
	}
	if r.part != nil && r.part.Counts().Removed+r.part.Counts().Unidentified > 0 {
		for _, text := range result.NotChecked {
			r.logger.Warn("not checked: " + text)
		}
	}
	if exit == nil && result.Verdict == reports.Fail {
		r.logger.Warn(exitsWithZero)
	}
}

func noteExit(part *loadtest.Part, exit error) {
	var coded errext.HasExitCode
	hasCode := errors.As(exit, &coded)
	crossed := slices.ContainsFunc(part.Thresholds, func(t loadtest.Threshold) bool { return t.Failed })
	switch {
	case exit == nil, hasCode && coded.ExitCode() == exitcodes.ThresholdsHaveFailed && crossed:
	case hasCode && (coded.ExitCode() == exitcodes.ExternalAbort || coded.ExitCode() == exitcodes.ScriptStoppedFromRESTAPI):
		part.Interruption = "k6 was stopped before the end of the test"
	default:
		text, _, _ := strings.Cut(exit.Error(), "\n")
		part.Failure = "k6 failed: " + text
	}
}

func scriptName(args []string) string {
	for _, arg := range slices.Backward(args) {
		if extension := filepath.Ext(arg); slices.Contains([]string{".js", ".mjs", ".ts", ".tar"}, extension) && !strings.Contains(arg, "=") {
			return strings.TrimSuffix(filepath.Base(arg), extension)
		}
	}
	return "k6"
}

// thresholds returns all that k6 has evaluated, by the names of their metrics.
func (r *run) thresholds(part *loadtest.Part) (all []loadtest.Threshold) {
	m := r.metrics
	ofChecks := []*metrics.Metric{m.lost, m.duplicated, m.reordered, m.unverified, m.notLinearizable}
	for _, parent := range r.registry.All() {
		if !part.Checked && slices.Contains(ofChecks, parent) {
			continue
		}
		for _, t := range parent.Thresholds.Thresholds {
			all = append(all, r.threshold(t, &metrics.Submetric{Metric: parent, Parent: parent, Tags: r.registry.RootTagSet()}))
		}
		for _, sub := range parent.Submetrics {
			for _, t := range sub.Metric.Thresholds.Thresholds {
				all = append(all, r.threshold(t, sub))
			}
		}
	}
	slices.SortStableFunc(all, func(a, b loadtest.Threshold) int { return cmp.Compare(a.Metric, b.Metric) })
	return all
}

func (r *run) threshold(t *metrics.Threshold, of *metrics.Submetric) loadtest.Threshold {
	m := of.Metric
	out := loadtest.Threshold{Metric: m.Name, Source: t.Source, Failed: t.LastFailed, Empty: m.Sink.IsEmpty(), Millis: m.Contains == metrics.Time}
	limit, _ := loadtest.ParseLimit(t.Source) // k6 has accepted it
	switch sink := m.Sink.(type) {
	case *metrics.CounterSink:
		out.Value, out.Join, out.Empty = sink.Value, loadtest.JoinSum, false
		if limit.Statistic == "rate" && r.elapsed > 0 {
			out.Value /= r.elapsed.Seconds()
		}
	case *metrics.RateSink:
		out.Value, out.Weight, out.Join = float64(sink.Trues)/float64(max(sink.Total, 1)), float64(sink.Total), loadtest.JoinMean
	case *metrics.GaugeSink:
		out.Value, out.Join = sink.Value, loadtest.JoinEach
	case *metrics.TrendSink:
		r.describeTrend(&out, sink, limit, of)
	}
	switch of.Parent {
	case r.metrics.produceStall, r.metrics.fetchStall:
		out.Join = loadtest.JoinMax
	case r.metrics.consumerLag:
		out.Join = loadtest.JoinLag
	case r.metrics.unread:
		out.Join = loadtest.JoinUnread
	}
	return out
}

func (r *run) describeTrend(out *loadtest.Threshold, sink *metrics.TrendSink, limit loadtest.Limit, of *metrics.Submetric) {
	var latencies *loadtest.Buckets
	matches := func(tags *metrics.TagSet) bool { return tags.Contains(of.Tags) }
	switch of.Parent {
	case r.metrics.batchSeconds, r.metrics.writeSeconds:
		latencies = r.produce.Sum(matches)
	case r.metrics.endToEnd:
		latencies = r.endToEnd.Sum(matches)
	}
	switch limit.Statistic {
	case "min":
		out.Value, out.Join = sink.Min(), loadtest.JoinMin
	case "max":
		out.Value, out.Join = sink.Max(), loadtest.JoinMax
	case "avg":
		out.Value, out.Weight, out.Join = sink.Avg(), float64(sink.Count()), loadtest.JoinMean
		if latencies != nil {
			out.Weight = float64(latencies.Total())
		}
	default:
		out.Value, out.Join = sink.P(limit.Quantile), loadtest.JoinEach
		if latencies != nil {
			out.Latencies, out.Join = latencies.Pack(), loadtest.JoinLatencies
		}
	}
}
