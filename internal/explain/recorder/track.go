package recorder

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/netsim"
)

const (
	episodesMax = 16 // of one track
	partsMax    = 16 // of one episode; the time of further waits stays unexplained
	// episodeMin is the length below which an episode is kept only if it is one of its stall's records.
	episodeMin = 250 * time.Millisecond
)

// Track keeps the waits behind the longest stalls of one thing, such as the writes to a partition.
type Track struct{ *episodes }

// episodes is allocated with a track's first wait.
type episodes struct {
	closed []Episode
	open   Episode
	since  clock.Instant  // identifies the open episode
	stall  *history.Stall // nil if the history does not measure it
}

// Episode is one stall, divided by what was waited for.
type Episode struct {
	history.Span
	Parts []Part
	step  time.Duration // between its last two samples: it may have lasted about that much longer
}

// Part is the time that an episode spent in one wait.
type Part struct {
	Wait
	Client       netsim.HostID // one that waited, or NoHost
	Time         time.Duration
	history.Span // from the first time to the last
}

// sample is one observation of a wait, which stands for the time since the sample before.
type sample struct {
	Wait
	client netsim.HostID
	due    clock.Instant // of the oldest record that waits
}

// observe adds a sample to the stall that began at since.
func (t *Track) observe(stall *history.Stall, since clock.Instant, step history.Span, s sample) {
	if t.episodes == nil {
		t.episodes = &episodes{stall: stall, since: -1}
	}
	e := &t.open
	if since != t.since {
		t.close()
		t.since = since
	}
	span := history.Span{From: min(max(since, step.From), step.To), To: step.To}
	if len(e.Parts) == 0 {
		e.From = span.From
	}
	e.To, e.step = span.To, step.Length()
	switch i := slices.IndexFunc(e.Parts, func(p Part) bool { return p.Wait == s.Wait }); {
	case i >= 0:
		e.Parts[i].Time += span.Length()
		e.Parts[i].To = span.To
	case len(e.Parts) < partsMax:
		e.Parts = append(e.Parts, Part{Wait: s.Wait, Client: s.client, Time: span.Length(), Span: span})
	default: // a brief wait makes room
		shortest := 0
		for i := range e.Parts {
			if e.Parts[i].Time < e.Parts[shortest].Time {
				shortest = i
			}
		}
		e.Parts[shortest] = Part{Wait: s.Wait, Client: s.client, Time: span.Length(), Span: span}
	}
}

// continuing returns the start of the open episode if its last sample is recent, and otherwise since.
func (t *Track) continuing(now, since clock.Instant) clock.Instant {
	if t.episodes != nil && len(t.open.Parts) > 0 && now.Sub(t.open.To) <= 2*stepMax {
		return t.since
	}
	return since
}

// waitAt returns the wait that was observed at an instant, if that was the last sample.
func (t *Track) waitAt(now clock.Instant) Wait {
	if t.episodes != nil {
		if i := slices.IndexFunc(t.open.Parts, func(p Part) bool { return p.To == now }); i >= 0 {
			return t.open.Parts[i].Wait
		}
	}
	return Unexplained
}

func (t *Track) close() {
	if t.episodes == nil || len(t.open.Parts) == 0 {
		return
	}
	e := t.open
	t.open.Parts = e.Parts[:0]
	if e.Length() < episodeMin && !t.isRecord(&e) {
		return
	}
	e.Parts = slices.Clone(e.Parts)
	if t.closed = append(t.closed, e); len(t.closed) <= episodesMax {
		return
	}
	shortest := -1
	for i := range t.closed {
		if !t.isRecord(&t.closed[i]) && (shortest < 0 || t.closed[i].Length() < t.closed[shortest].Length()) {
			shortest = i
		}
	}
	shortest = max(shortest, 0)
	t.closed = slices.Delete(t.closed, shortest, shortest+1)
}

// isRecord reports whether an episode belongs to a stall that the report may have to explain.
func (t *episodes) isRecord(e *Episode) bool {
	if t.stall == nil || t.stall.Spans == nil {
		return false
	}
	s := t.stall.Spans
	return overlap(e.Span, s.InFault) > 0 || overlap(e.Span, s.Outside) > 0 ||
		slices.ContainsFunc(s.Long, func(long history.Span) bool { return overlap(e.Span, long) > 0 })
}

func overlap(a, b history.Span) time.Duration {
	return max(0, min(a.To, b.To).Sub(max(a.From, b.From)))
}

// Episodes returns the episodes that were kept, in the order of time.
func (t *Track) Episodes() []Episode {
	if t.episodes == nil {
		return nil
	}
	return t.closed
}

// Within returns the parts of the episodes within a span. Their times add up to at most its length.
func (t *Track) Within(span history.Span) (parts []Part) {
	var last *Episode
	episodes := t.Episodes()
	for i := range episodes {
		e := &episodes[i]
		if overlap(e.Span, span) == 0 {
			continue
		}
		last = e
		for _, p := range e.Parts {
			if inside := overlap(p.Span, span); inside > 0 {
				p.Time = time.Duration(float64(p.Time) * float64(inside) / float64(p.Length()))
				p.Span = history.Span{From: max(p.From, span.From), To: min(p.To, span.To)}
				parts = append(parts, p)
			}
		}
	}
	// The last wait went on until the stall ended, before the next sample.
	if last != nil && span.To > last.To && span.To.Sub(last.To) <= max(3*last.step, 3*stepQuiet/2) {
		if i := slices.IndexFunc(parts, func(p Part) bool { return p.To == last.To }); i >= 0 {
			parts[i].Time, parts[i].To = parts[i].Time+span.To.Sub(last.To), span.To
		}
	}
	return parts
}
