package spec

import (
	"reflect"
	"slices"
	"time"
)

// forEver is how long an event lasts that somebody is to end; no scenario takes longer.
const forEver = 720 * time.Hour

// EventNow reads an event that is to happen to the scenario's cluster at once, written as in its
// timeline but without a time. What does not say for how long it lasts does so until it is ended. The
// error is an *Error.
func (s *Scenario) EventNow(text []byte) (*Event, error) {
	l := newLoader("event")
	n, err := l.parse(text)
	if err != nil {
		return nil, err
	}
	n = l.canonical(n, reflect.TypeFor[Event]())
	given := func(key string) int {
		return slices.IndexFunc(n.keys, func(k *node) bool { return k.text == key })
	}
	if at := given("at"); at >= 0 {
		return nil, l.failAt(n.keys[at], "this event happens at once; remove the key at")
	}
	now := *s
	now.Duration, now.Timeline, now.Cluster.Brokers.Added = forEver, make([]Event, 1), nil
	if n.kind == nodeMapping {
		n.add("at", scalar("0s"))
		lasts := given("for") < 0 && given("restart_after") < 0
		for i := range n.keys {
			if v, known := findVerb(n.values[i].text); known && v.lasts != never && lasts && !slices.ContainsFunc(v.once, func(key string) bool { return given(key) >= 0 }) {
				n.add("for", scalar(forEver.String()))
				break
			}
		}
	}
	l.report("timeline[0]", l.decodeStruct(n, "timeline[0]", "the event", reflect.ValueOf(&now.Timeline[0]).Elem()))
	l.places["timeline[0]"] = n
	l.report("timeline", l.checkTimeline(&now))
	if err := l.allErrors(); err != nil {
		return nil, err
	}
	return &now.Timeline[0], nil
}
