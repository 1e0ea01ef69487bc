package history

import (
	"slices"

	"github.com/windtunnel/windtunnel/clock"
)

// eventTimesMax bounds what is kept of when events happened: beyond it every other
// entry goes, so that times become coarser, by milliseconds in the longest runs.
const eventTimesMax = 1 << 16

// eventTimes maps the number of an event to its time, for findings.
type eventTimes struct {
	list []eventTime
	step uint64 // events between two entries; 0 is each
	next uint64 // the first event that has an entry again
}

type eventTime struct {
	event uint64
	at    clock.Instant
}

// note remembers that this event happens now. Call it only for events from next on.
func (t *eventTimes) note(event uint64, now clock.Instant) {
	t.list = append(t.list, eventTime{event, now})
	if len(t.list) == eventTimesMax {
		kept := t.list[:0]
		for i := 0; i < len(t.list); i += 2 {
			kept = append(kept, t.list[i])
		}
		t.list, t.step = kept, max(2, 2*t.step)
	}
	t.next = t.list[len(t.list)-1].event + max(1, t.step)
}

// at is when an event happened, or the last one before it that is known.
func (t *eventTimes) at(event uint64) clock.Instant {
	i, found := slices.BinarySearchFunc(t.list, event, func(e eventTime, event uint64) int {
		return int(min(max(int64(e.event)-int64(event), -1), 1))
	})
	if !found {
		i--
	}
	if i < 0 {
		return 0
	}
	return t.list[i].at
}
