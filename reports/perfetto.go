package reports

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
)

// FilePerfetto is the timeline of a simulated run, for ui.perfetto.dev.
const FilePerfetto = "perfetto.json"

// Perfetto returns a run's causes, timeline and series in the Trace Event Format, which Perfetto and chrome://tracing
// open. Each kind of lane is a process, and each lane a thread. Times are the report's.
func Perfetto(r *Result) ([]byte, error) {
	t := &perfettoTrace{Events: []traceEvent{}, Unit: "ms"}
	t.causes(r.Causes)
	if r.Timeline != nil {
		for _, kind := range []LaneKind{LaneFault, LaneNode, LanePartition, LaneGroup} {
			t.lanes(kind, r.Timeline.Lanes)
		}
		t.utilisation(r.Timeline.Utilisation)
	}
	t.series(r.Series)
	text, err := json.Marshal(t)
	if err != nil {
		return nil, fmt.Errorf("export the timeline of %s seed %d: %w", r.Scenario, r.Seed, err)
	}
	return append(text, '\n'), nil
}

type perfettoTrace struct {
	Events []traceEvent `json:"traceEvents"`
	Unit   string       `json:"displayTimeUnit"`

	process, thread int // the current ones
}

type traceEvent struct {
	Name    string    `json:"name"`
	Phase   string    `json:"ph"` // M names a track, X is a slice, i an instant, C a counter
	Micros  int64     `json:"ts"`
	Length  int64     `json:"dur,omitempty"`
	Process int       `json:"pid"`
	Thread  int       `json:"tid,omitempty"`
	Args    traceArgs `json:"args,omitzero"`
}

type traceArgs struct {
	Name   string   `json:"name,omitempty"`
	Text   string   `json:"text,omitempty"`
	Leader string   `json:"leader,omitempty"`
	ISR    string   `json:"isr,omitempty"`
	Value  *float64 `json:"value,omitempty"`
}

func micros(seconds float64) int64 { return int64(math.Round(seconds * 1e6)) }

// beginProcess starts a group of tracks. Thread ids are unique in a trace, and differ from the ids of processes.
func (t *perfettoTrace) beginProcess(name string) {
	t.thread++
	t.process = t.thread
	t.Events = append(t.Events, traceEvent{Name: "process_name", Phase: "M", Process: t.process, Args: traceArgs{Name: name}})
}

func (t *perfettoTrace) causes(causes []Cause) {
	var spans []Span
	for i := range causes {
		c := &causes[i]
		spans = append(spans, Span{FromSeconds: c.FromSeconds, ToSeconds: c.ToSeconds, State: SpanState(c.Kind), Text: c.Text})
	}
	if len(spans) > 0 {
		t.beginProcess("causes")
		t.tracks("causes", spans)
	}
}

func (t *perfettoTrace) lanes(kind LaneKind, lanes []Lane) {
	t.beginProcess(string(kind) + "s")
	for i := range lanes {
		if lane := &lanes[i]; lane.Kind == kind {
			t.tracks(lane.Name, lane.Spans)
			t.tracks(lane.Name+" events", lane.Marks)
		}
	}
}

// tracks puts spans on as many tracks as they need: Perfetto drops a slice that partly overlaps another.
func (t *perfettoTrace) tracks(name string, spans []Span) {
	first := t.thread + 1
	var ends []int64 // of each track's last slice
	for _, span := range slices.SortedStableFunc(slices.Values(spans), func(a, b Span) int { return cmp.Compare(a.FromSeconds, b.FromSeconds) }) {
		from, to := micros(span.FromSeconds), micros(span.ToSeconds)
		track := slices.IndexFunc(ends, func(end int64) bool { return end <= from })
		if track < 0 {
			track, ends = len(ends), append(ends, 0)
			t.thread++
			t.Events = append(t.Events, traceEvent{Name: "thread_name", Phase: "M", Process: t.process, Thread: t.thread, Args: traceArgs{Name: name}})
		}
		ends[track] = to
		e := traceEvent{
			Name: strings.ReplaceAll(string(span.State), "_", " "), Phase: "X", Micros: from, Length: max(0, to-from), Process: t.process, Thread: first + track,
			Args: traceArgs{Text: span.Text, Leader: span.Leader, ISR: strings.Join(span.ISR, ", ")},
		}
		if e.Length == 0 {
			e.Phase = "i"
		}
		if span.Leader != "" {
			e.Name += ", leader " + span.Leader
		}
		t.Events = append(t.Events, e)
	}
}

// counter adds the values of a series where they change.
func (t *perfettoTrace) counter(name string, points int, point func(i int) (seconds, value float64)) {
	last := math.NaN()
	for i := range points {
		if seconds, value := point(i); value != last {
			last = value
			t.Events = append(t.Events, traceEvent{Name: name, Phase: "C", Micros: micros(seconds), Process: t.process, Args: traceArgs{Value: &value}})
		}
	}
}

func (t *perfettoTrace) utilisation(all []Utilisation) {
	t.beginProcess("utilisation")
	for _, u := range all {
		t.counter(fmt.Sprintf("%s %s %%", u.Node, u.Resource), len(u.Percent), func(i int) (float64, float64) {
			return float64(i) * u.StepSeconds, float64(u.Percent[i])
		})
	}
}

func (t *perfettoTrace) series(all []SeriesPoint) {
	t.beginProcess("clients")
	points, every := thin(all, chartPointsMax)
	perSecond := func(p *SeriesPoint, n int64) float64 { // the last point may stand for fewer seconds
		return float64(n) / float64(max(1, min(every, all[len(all)-1].Second+1-p.Second)))
	}
	for _, s := range []struct {
		name  string
		value func(*SeriesPoint) float64
	}{
		{"acked/s", func(p *SeriesPoint) float64 { return perSecond(p, p.Acked) }},
		{"delivered/s", func(p *SeriesPoint) float64 { return perSecond(p, p.Delivered) }},
		{"produce p99 ms", func(p *SeriesPoint) float64 { return p.ProduceP99 }},
		{"consumer lag", func(p *SeriesPoint) float64 { return float64(p.Lag) }},
	} {
		t.counter(s.name, len(points), func(i int) (float64, float64) { return float64(points[i].Second), s.value(&points[i]) })
	}
}
