package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/sirupsen/logrus"
	"go.k6.io/k6/js/modules"
	"go.k6.io/k6/lib"
	"go.k6.io/k6/metrics"

	"github.com/grafana/sobek"
	"go.k6.io/k6/errext"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
)

// k6's events of the end of the test, of an iteration and of the process. Their type is internal to k6.
const (
	testEndEvent      = 3
	iterationEndEvent = 5
	exitEvent         = 6
)

// The variables that configure a run.
const (
	checkVariable        = "KAFKA_CHECK"
	checkTimeoutVariable = "KAFKA_CHECK_TIMEOUT"
	reportVariable       = "KAFKA_REPORT_DIR"
)

const checkTimeoutDefault = time.Minute

// run is the measurement of one k6 process. It gives k6 the samples that belong to no single call: latencies, stalls,
// lag and the results of the checks.
type run struct {
	recorder          *loadtest.Recorder
	produce, endToEnd loadtest.Thinner[*metrics.TagSet]
	metrics           *kafkaMetrics
	registry          *metrics.Registry
	logger            logrus.FieldLogger
	env               variables
	created           time.Time
	exceptions        exceptions

	started  sync.Once
	stop     chan struct{}
	sampling sync.WaitGroup

	mu      sync.RWMutex
	test    *test // nil until a VU has used a client
	ended   bool  // k6 takes no more samples
	part    *loadtest.Part
	elapsed time.Duration
	skipped []loadtest.Skipped
}

// test is what only a running VU can tell.
type test struct {
	samples   chan<- metrics.SampleContainer
	tags      *metrics.TagSet
	execution *lib.ExecutionState // may be nil
	planned   time.Duration
	name      string
	segment   string // empty if this process runs all of it
}

func newRun(vu modules.VU, m *kafkaMetrics, c *clients) (*run, error) {
	init := vu.InitEnv()
	r := &run{metrics: m, registry: init.Registry, logger: init.Logger, env: init.RuntimeOptions.Env, created: time.Now(), stop: make(chan struct{})}
	options, err := r.options()
	if err != nil {
		return nil, err
	}
	r.recorder = loadtest.NewRecorder(options)
	global := vu.Events().Global
	id, events := global.Subscribe(testEndEvent, exitEvent)
	go func() {
		for event := range events {
			if event.Type == testEndEvent {
				r.finish()
				event.Done()
				continue
			}
			global.Unsubscribe(id)
			c.closeAll()
			r.writeLogs()
			r.report(errorIn(event.Data))
			event.Done()
			return
		}
	}()
	return r, nil
}

func (r *run) options() (o loadtest.Options, err error) {
	o = loadtest.Options{Check: true, Patience: checkTimeoutDefault, Progress: func(text string) { r.logger.Info(text) }}
	if text := r.env[checkVariable]; text != "" {
		if o.Check, err = strconv.ParseBool(text); err != nil {
			return o, fmt.Errorf("%s=%q: write true or false", checkVariable, text)
		}
	}
	if text := r.env[checkTimeoutVariable]; text != "" {
		if o.Patience, err = time.ParseDuration(text); err != nil || o.Patience <= 0 {
			return o, fmt.Errorf("%s=%q: write a time such as 90s", checkTimeoutVariable, text)
		}
	}
	return o, cmp.Or(reportOutput(r.env[reportVariable]).Check(), r.logOutput().Check())
}

// exceptions are those that have ended an iteration. k6 only logs them, and the checks after them never run.
type exceptions struct {
	mu    sync.Mutex
	count int64
	first string
}

func (r *run) watchIterations(vu modules.VU) {
	_, events := vu.Events().Local.Subscribe(iterationEndEvent)
	go func() {
		for event := range events {
			// The VU waits for Done, so its context does not change.
			if err := errorIn(event.Data); err != nil && !isInterruption(vu.Context(), err) {
				text, _, _ := strings.Cut(err.Error(), "\n")
				r.exceptions.mu.Lock()
				r.exceptions.count++
				r.exceptions.first = cmp.Or(r.exceptions.first, text)
				r.exceptions.mu.Unlock()
				r.attach(vu)
				r.sendValues(r.registry.RootTagSet(), value{r.metrics.scriptErrors, 1})
			}
			event.Done()
		}
	}()
}

// isInterruption reports whether an iteration has ended because its time or the test was over.
func isInterruption(iteration context.Context, err error) bool {
	_, interrupted := errors.AsType[*sobek.InterruptedError](err)
	return interrupted || errext.IsInterruptError(err) || errors.Is(iteration.Err(), context.DeadlineExceeded) ||
		errors.Is(err, context.Canceled) || errors.Is(err, loadtest.ErrTestEnded)
}

// attach starts the sampling when a VU first uses a client.
func (r *run) attach(vu modules.VU) {
	state := vu.State()
	if state == nil {
		return
	}
	r.started.Do(func() {
		t := &test{
			samples: state.Samples, tags: r.registry.RootTagSet().WithTagsFromMap(state.Options.RunTags),
			execution: lib.GetExecutionState(vu.Context()), name: state.Options.RunTags[nameTag],
		}
		if t.execution != nil {
			t.planned, _ = lib.GetEndOffset(state.Options.Scenarios.GetFullExecutionRequirements(t.execution.ExecutionTuple))
		}
		if segment := state.Options.ExecutionSegment; segment.FloatLength() < 1 {
			t.segment = segment.String()
			r.recorder.Share()
		}
		r.mu.Lock()
		r.test = t
		r.mu.Unlock()
		r.clearReport()
		r.sampling.Go(func() { r.sampleEverySecond(t) })
	})
}

func (t *test) elapsed() time.Duration {
	if t.execution == nil {
		return 0
	}
	return t.execution.GetCurrentTestRunDuration()
}

// send gives k6 samples, also of a VU whose time is over. Before the test and after it they are dropped.
func (r *run) send(samples metrics.SampleContainer) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	if r.test != nil && !r.ended {
		r.test.samples <- samples
	}
}

func (r *run) sendValues(tags *metrics.TagSet, values ...value) {
	now := time.Now()
	samples := metrics.ConnectedSamples{Time: now, Tags: tags, Samples: make([]metrics.Sample, len(values))}
	for i, v := range values {
		samples.Samples[i] = metrics.Sample{TimeSeries: metrics.TimeSeries{Metric: v.metric, Tags: tags}, Time: now, Value: v.value}
	}
	r.send(samples)
}

func (r *run) sampleEverySecond(t *test) {
	for {
		// In the middle of each second of the wall clock, so that the lags of several processes add up.
		now := time.Now()
		next := time.NewTimer(now.Add(time.Second / 2).Truncate(time.Second).Add(time.Second / 2).Sub(now))
		select {
		case <-r.stop:
			next.Stop()
			return
		case now = <-next.C:
		}
		moment := r.recorder.Sample(now)
		r.sendStalls(t, moment.Longest)
		if moment.Consuming {
			r.sendValues(t.tags, value{r.metrics.consumerLag, float64(moment.Lag)})
		}
		remaining := t.planned - t.elapsed()
		r.sendLatencies(r.produce.Live(now, remaining), r.endToEnd.Live(now, remaining))
	}
}

func (r *run) sendStalls(t *test, longest loadtest.Stalls) {
	r.sendValues(t.tags,
		value{r.metrics.produceStall, milliseconds(longest.Produce.Length)},
		value{r.metrics.fetchStall, milliseconds(longest.Fetch.Length)})
}

// k6 buffers samples for its outputs, so many are sent in portions.
const (
	portionSamples = 4000
	portionPause   = 20 * time.Millisecond
)

func (r *run) sendLatencies(produce, endToEnd []loadtest.Samples[*metrics.TagSet]) {
	var portion metrics.Samples
	add := func(metric *metrics.Metric, all []loadtest.Samples[*metrics.TagSet]) {
		for _, s := range all {
			sample := metrics.Sample{TimeSeries: metrics.TimeSeries{Metric: metric, Tags: s.Tags}, Time: s.At, Value: milliseconds(s.Latency)}
			for range s.Count {
				if portion = append(portion, sample); len(portion) == portionSamples {
					r.send(portion)
					portion = nil
					time.Sleep(portionPause)
				}
			}
		}
	}
	add(r.metrics.batchSeconds, produce)
	add(r.metrics.writeSeconds, produce)
	add(r.metrics.endToEnd, endToEnd)
	if len(portion) > 0 {
		r.send(portion)
	}
}

// finish checks the topics, and gives k6 the last samples before it evaluates the thresholds.
func (r *run) finish() {
	r.started.Do(func() {})
	close(r.stop)
	r.sampling.Wait()
	t := r.test
	if t == nil {
		return
	}
	r.elapsed = t.elapsed()
	r.part = r.recorder.Finish(context.Background())
	r.sendLatencies(r.produce.Final(), r.endToEnd.Final())
	r.sendStalls(t, r.part.LongestStalls())
	r.sendChecks(t)
	r.sendUnjudgedOutage(t)
	if unread := r.part.Unread(); len(unread) > 0 && t.segment == "" { // otherwise another process may read them
		var total int64
		for _, records := range unread {
			total += records
		}
		r.sendValues(t.tags, value{r.metrics.unread, float64(total)})
	}
	if idle := r.part.IdleConsumers(); len(idle) > 0 && t.segment == "" {
		r.sendValues(t.tags, value{r.metrics.idleConsumers, float64(len(idle))})
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ended = true
}

// skipThreshold notes a threshold that the script does not apply. Every VU may name the same one.
func (r *run) skipThreshold(argument sobek.Value) error {
	var skipped loadtest.Skipped
	if err := decode([]sobek.Value{argument}, "skipThreshold", &skipped); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Contains(r.skipped, skipped) {
		r.skipped = append(r.skipped, skipped)
		r.logger.Warn("not checked: " + skipped.String())
	}
	return nil
}

func (r *run) sendUnjudgedOutage(t *test) {
	r.mu.RLock()
	r.part.Skipped = r.skipped
	r.mu.RUnlock()
	if r.part.UnjudgedOutage() != "" {
		r.sendValues(t.tags, value{r.metrics.unjudgedOutages, 1})
	}
}

func (r *run) sendChecks(t *test) {
	m := r.metrics
	for _, check := range r.part.Checks {
		total := check.Total()
		if total.Acked == 0 { // the test has only read the topic
			continue
		}
		r.sendValues(t.tags.With("topic", check.Topic).With("idempotent", strconv.FormatBool(check.Idempotent)),
			value{m.lost, float64(total.Lost)}, value{m.duplicated, float64(total.Duplicated)},
			value{m.reordered, float64(total.Reordered)}, value{m.unverified, float64(total.Unverified)})
	}
	if r.part.Checked {
		r.sendValues(t.tags, value{m.notLinearizable, float64(r.part.NotLinearizable())})
	}
	if r.part.Records.Deliveries > 0 {
		r.sendValues(t.tags, value{m.redelivered, float64(r.part.Records.Redelivered)})
	}
}

// errOverdue is the outcome of a record that had waited for long when the test ended. Without it, a stall that lasts
// until then would show in no metric.
var errOverdue = errors.New("overdue and not acknowledged when the test ended")

// overdueAfter is that wait.
const overdueAfter = time.Second
