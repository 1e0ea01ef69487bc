package spec

import (
	"reflect"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// forEver is how long an event lasts that somebody is to end; no scenario takes longer.
const forEver = 720 * time.Hour

// EventNow reads an event that is to happen to the scenario's cluster at once, written as in its
// timeline but without a time. What does not say for how long it lasts does so until it is ended. The
// error is an *Error.
func (s *Scenario) EventNow(text []byte) (*Event, error) {
	l := newLoader("event")
	n, err := l.Parse(text)
	if err != nil {
		return nil, err
	}
	n = l.Canonical(n, &schema, reflect.TypeFor[Event]())
	given := func(key string) int {
		return slices.IndexFunc(n.Keys, func(k *yamltree.Node) bool { return k.Text == key })
	}
	if at := given("at"); at >= 0 {
		return nil, l.FailAt(n.Keys[at], "this event happens at once; remove the key at")
	}
	if at := max(given("every"), given("times")); at >= 0 {
		return nil, l.FailAt(n.Keys[at], "this event happens once; remove the keys every and times")
	}
	if at := given("cluster"); at >= 0 {
		return nil, l.FailAt(n.Keys[at], "this event hits the cluster to whose URL it is posted; remove the key cluster")
	}
	now := *s
	now.Duration, now.Timeline, now.Cluster.Brokers.Added = forEver, make([]Event, 1), nil
	now.Cluster.Controllers.Added = nil
	if n.Kind == yamltree.Mapping {
		n.Add("at", yamltree.Text("0s"))
		lasts := given("for") < 0 && given("restart_after") < 0
		for i := range n.Keys {
			if v := FindVerb(n.Values[i].Text); v.lasts != never && lasts && !slices.ContainsFunc(v.keys("once", "yes"), func(key string) bool { return given(key) >= 0 }) {
				n.Add("for", yamltree.Text(forEver.String()))
				break
			}
		}
	}
	l.Decode(n, "timeline[0]", "the event", &now.Timeline[0])
	l.SetPlace("timeline[0]", n)
	l.Report("timeline", l.checkTimeline(&now))
	if err := l.Errors(); err != nil {
		return nil, err
	}
	return &now.Timeline[0], nil
}
