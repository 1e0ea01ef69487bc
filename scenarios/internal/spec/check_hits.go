package spec

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"
)

// emptyZone is what is wrong with a link or a cut of a zone without anybody.
const emptyZone = "this zone has no node and no client, so the setting would have no effect"

// checkHits refuses events that do nothing in any run. Who has no leader, or is down by
// chance, is found when the event begins.
func (l *loader) checkHits(s *Scenario) *Error {
	for i := range s.Timeline {
		key, why := s.Misses(&s.Timeline[i])
		if why == "" {
			continue
		}
		e := &s.Timeline[i]
		got := map[string]string{"/target": e.Target.Text, "/from": e.From.Text, "/to": e.To.Text, "/api": e.API}[key]
		return l.Fail(l.At(fmt.Sprintf("timeline[%d]%s", i, key)), why, got)
	}
	return nil
}

// Misses says why an event does nothing, whatever happens in the run, and by which of
// its keys, as a path below it; why is "" if it may do something.
func (s *Scenario) Misses(e *Event) (key, why string) {
	if s.Program != nil || len(s.Workload.Producers) == 0 || s.IsProgram(&e.Target) || s.IsProgram(&e.From) {
		return "", "" // only the run shows what the user's program sends
	}
	for _, t := range []struct {
		key    string
		target *Target
	}{{"/target", &e.Target}, {"/from", &e.From}, {"/to", &e.To}} {
		if why := s.nobody(e, t.target); why != "" {
			return t.key, why
		}
		if why := s.asleep(e, t.target); why != "" {
			return t.key, why
		}
	}
	if v, _ := findVerb(e.Verb()); v.misses != nil {
		return v.misses(s, e)
	}
	return "", ""
}

// missesClock says why a clock never jumps.
func (*Scenario) missesClock(e *Event) (key, why string) {
	if e.Strobe > 0 && e.Period >= e.For {
		return "", fmt.Sprintf("the first jump would come after %s, when the fault is over; use a shorter period", e.Period)
	}
	return "", ""
}

// nobody says why a target is nobody.
func (s *Scenario) nobody(e *Event, t *Target) string {
	switch {
	case t.Kind == TargetZone && !s.Inhabited(t.Zone):
		return emptyZone
	case t.Kind == TargetZone && !e.HitsClients() && s.partiesIn(t.Zone)&nodes == 0:
		return fmt.Sprintf("this zone has only clients, and %s affects nodes", e.Verb())
	case t.Kind == TargetMinority && s.brokersAt(e) < 3:
		return fmt.Sprintf("a cluster of %d brokers has no minority", s.brokersAt(e))
	case e.Operator == "reassign" || e.Operator == "move_leader":
		for i := range s.Timeline {
			if o := &s.Timeline[i]; o.Operator == "decommission" && o.At <= e.At && slices.Contains(t.Nodes, o.Target.Nodes[0]) {
				return fmt.Sprintf("%s is decommissioned on line %d and can no longer host a partition", o.Target.Nodes[0], o.Line)
			}
		}
	}
	return ""
}

// brokersAt is how many brokers have joined the cluster when an event begins.
func (s *Scenario) brokersAt(e *Event) int64 {
	count := s.Cluster.brokerCount()
	for i := range s.Timeline {
		if o := &s.Timeline[i]; o.Operator == "add_brokers" && o.At <= e.At {
			count += int64(len(o.Zones))
		}
	}
	return count
}

// asleep says why a fault of what runs finds nothing running: its nodes are down for as
// long as it lasts, or its clients have not started.
func (s *Scenario) asleep(e *Event, t *Target) string {
	if t.Kind == TargetClients && e.has(freezes) {
		if at := s.startOf(t.Clients); at >= e.End() {
			return fmt.Sprintf("these clients start at %s, so there is nothing to pause before then", at)
		}
		return ""
	}
	if t.Kind == TargetClients && e.TakesDown() {
		return s.killsNobody(e, t.Clients)
	}
	names := s.nodesOf(t)
	if !e.has(needsProcess) || len(names) == 0 || t.Kind == TargetZone && e.HitsClients() && s.partiesIn(t.Zone)&^nodes != 0 {
		return ""
	}
	var by *Event
	for _, name := range names {
		if by = s.downBy(e, name); by == nil {
			return ""
		}
	}
	return fmt.Sprintf("%s is down at that time (line %d), so %s would have no effect; choose a running node or another time",
		strings.Join(names, ", "), by.Line, e.Verb())
}

// killsNobody says why clients cannot be killed: none of them runs then, or somebody
// else would start them again too early.
func (s *Scenario) killsNobody(e *Event, names []string) string {
	running := false
	for i := range s.Workload.Producers {
		p := &s.Workload.Producers[i]
		running = running || areOf(names, p.Name, p.Count) && p.StartAt <= e.At && e.At < s.LoadEnd(p)
	}
	for i := range s.Workload.Consumers {
		c := &s.Workload.Consumers[i]
		if !areOf(names, c.Name, c.Count) {
			continue
		}
		for _, p := range c.Pauses {
			if p.At < until(s, e) && e.At < p.At+p.For {
				return fmt.Sprintf("%s is stopped by a pause from %s to %s; kill it at another time, or remove the pause", c.Name, p.At, p.At+p.For)
			}
		}
		running = running || c.StartAt <= e.At && (c.StopAt == 0 || e.At < c.StopAt)
	}
	if !running {
		return "none of these clients is running at that time"
	}
	return ""
}

// startOf is when the first of some clients starts.
func (s *Scenario) startOf(names []string) time.Duration {
	first := s.Duration
	for i := range s.Workload.Producers {
		if p := &s.Workload.Producers[i]; areOf(names, p.Name, p.Count) {
			first = min(first, p.StartAt)
		}
	}
	for i := range s.Workload.Consumers {
		if c := &s.Workload.Consumers[i]; areOf(names, c.Name, c.Count) {
			first = min(first, c.StartAt)
		}
	}
	return first
}

// downBy finds the event that keeps a node down from before another event begins until
// after it has ended; a clock that is set is wrong until the end.
func (s *Scenario) downBy(e *Event, name string) *Event {
	for i := range s.Timeline {
		o := &s.Timeline[i]
		switch {
		case o.At >= e.At || until(s, o) < e.End() || !slices.Contains(down(s, o), name):
		case o.has(freezes), e.Bump != 0 && o.For > 0:
		case (e.Fault == "reset_connections" || e.ChangeIP) && o.LosesPower(): // its peers still believe in theirs
		case e.ChangeIP && o.For > 0: // it returns with the new address
		default:
			return o
		}
	}
	return nil
}

// missesPackets says why no packet ever comes a fault's way.
func (s *Scenario) missesPackets(e *Event) (key, why string) {
	strangers := func(key string, one, other []string) (string, string) {
		if a, b := s.partiesOf(one), s.partiesOf(other); !talk(a, b) {
			return key, fmt.Sprintf("one side has %s and the other %s, which never connect to each other", a, b)
		}
		return "", ""
	}
	switch {
	case e.Target.Kind == TargetZone && (e.Shape == "isolate" || e.Fault == "zone_outage" && e.Mode == "network"):
		others := slices.DeleteFunc(slices.Clone(s.Cluster.Zones), func(zone string) bool { return zone == e.Target.Zone })
		if s.partiesOf(others) == 0 {
			return "/target", "there is nothing outside this zone to cut it off from; isolate a node instead"
		}
	case e.Fault == "link" && e.Duplicate > 0 && e.Latency+e.Jitter == 0 && e.LostPackets()+e.Reorder == 0 && !s.limitsBandwidth():
		return "/duplicate", "duplicate packets only use bandwidth, and this link has no limit; give it a bandwidth"
	case len(e.Between) == 2:
		return strangers("/between", e.Between[0], e.Between[1])
	case e.Fault == "link":
		return strangers("/zones", e.Zones[:1], e.Zones[1:])
	}
	return "", ""
}

// limitsBandwidth tells whether any packet has to wait for others.
func (s *Scenario) limitsBandwidth() bool {
	n := &s.Cluster.Network
	return n.Interface+n.SameZone.Bandwidth+n.CrossZone.Bandwidth > 0 ||
		slices.ContainsFunc(n.Links, func(z ZoneLink) bool { return z.Link.Bandwidth > 0 }) ||
		slices.ContainsFunc(s.Timeline, func(e Event) bool { return e.Fault == "link" && e.Bandwidth > 0 })
}

// missesRequests says why nobody ever sends what is to be held back.
func (s *Scenario) missesRequests(e *Event) (key, why string) {
	from, to := s.parties(&e.From), s.parties(&e.To)
	if single(&e.From) && sameTarget(&e.From, &e.To) || from == brokers && to == brokers && s.brokersAt(e) == 1 {
		return "/to", "a node sends no requests to itself"
	}
	if sends(from, to, e.API) {
		return "", ""
	}
	var ways, others []string
	for _, r := range requests {
		if slices.Contains(r.names, e.API) {
			ways = append(ways, fmt.Sprintf("%s to %s", r.from.named(), r.to))
		}
		if r.from&from != 0 && r.to&to != 0 {
			others = append(others, r.names...)
		}
	}
	why = fmt.Sprintf("%s never send this to %s", from.named(), to.named())
	if len(others) > 0 {
		slices.Sort(others)
		why += ", only " + strings.Join(slices.Compact(others), ", ")
	}
	if len(ways) > 0 {
		why += "; it goes from " + strings.Join(ways, ", and from ")
	}
	return "/api", why
}

// single tells whether a target is one node, whoever that is.
func single(t *Target) bool {
	switch t.Kind {
	case TargetNodes:
		return len(t.Nodes) == 1
	case TargetLeaderOf, TargetFollowerOf, TargetCoordinatorOf, TargetActiveController:
		return true
	}
	return false
}

// sameTarget tells whether two targets are the same, however they are written.
func sameTarget(a, b *Target) bool {
	x, y := *a, *b
	x.Text, y.Text = "", ""
	return reflect.DeepEqual(x, y)
}
