package spec

import (
	"fmt"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// repeatEvents returns the file with each repetition as an event of its own, or nil if no event repeats. The repetitions stand behind
// the file's own events, which keep their numbers. s is the decoded file.
func (l *loader) repeatEvents(root *yamltree.Node, s *Scenario) (*yamltree.Node, *yamltree.Error) {
	var firsts, repetitions []*yamltree.Node
	for i := range s.Timeline {
		e, path := &s.Timeline[i], fmt.Sprintf("timeline[%d]", i)
		times, err := l.countOccurrences(s, e, path)
		if err != nil {
			return nil, err
		}
		if int64(len(s.Timeline)+len(repetitions))+times-1 > eventsMax {
			return nil, l.Refuse(path, fmt.Sprintf("more than %d events in the timeline, with their repetitions", eventsMax))
		}
		first := l.At(path).With("every", nil).With("times", nil)
		firsts = append(firsts, first)
		for n := int64(1); n < times; n++ {
			at := e.At + time.Duration(n)*e.Every
			repetitions = append(repetitions, first.With("at", first.Get("at").WithText(fmt.Sprintf("%dns", at))))
		}
	}
	if len(repetitions) == 0 {
		return nil, nil
	}
	timeline := root.Get("timeline").Empty(root.Get("timeline").Kind)
	timeline.Values = append(firsts, repetitions...)
	return root.With("timeline", timeline), nil
}

// countOccurrences returns how often an event happens.
func (l *loader) countOccurrences(s *Scenario, e *Event, path string) (int64, *yamltree.Error) {
	switch {
	case e.Every == 0 && e.Times > 0:
		return 0, l.Refuse(path+"/times", `times needs the key "every", such as every: 30s`)
	case e.Every == 0:
		return 1, nil
	case e.End()-e.At >= e.Every:
		return 0, l.Refuse(path+"/every", fmt.Sprintf("every must be longer than the event, which lasts %s", e.End()-e.At))
	}
	// The last one must begin before the end of the scenario, and be over by then.
	fitting := int64((s.Duration-max(e.End(), e.At+1))/e.Every) + 1
	switch {
	case fitting < 2:
		return 0, l.Refuse(path+"/every", fmt.Sprintf("the event cannot repeat before the end of the scenario at %s", s.Duration))
	case e.Times > fitting:
		return 0, l.Refuse(path+"/times", fmt.Sprintf("the event fits only %d times before the end of the scenario at %s", fitting, s.Duration))
	case e.Times > 0:
		return e.Times, nil
	}
	return fitting, nil
}
