package spec

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

func (l *loader) checkTimeline(s *Scenario) *yamltree.Error {
	if len(s.Timeline) > eventsMax {
		return l.Refuse("timeline", fmt.Sprintf("more than %d events in the timeline", eventsMax))
	}
	l.Step("timeline", func() *yamltree.Error { return cmp.Or(l.addBrokers(s), l.addControllers(s)) }, nodePaths...)
	for i := range s.Timeline {
		path := fmt.Sprintf("timeline[%d]", i)
		l.Step(path, func() *yamltree.Error { return l.checkEvent(s, &s.Timeline[i], path) })
	}
	if l.Failed("cluster", "topics", "workload", "timeline") {
		return nil
	}
	for _, v := range VerbTable() {
		if v.checkAll == nil {
			continue
		}
		if err := v.checkAll(l, s); err != nil {
			return err
		}
	}
	if err := l.checkOverlap(s); err != nil {
		return err
	}
	return l.checkHits(s)
}

func (l *loader) checkEvent(s *Scenario, e *Event, path string) *yamltree.Error {
	n := l.At(path)
	e.Line = n.Line
	if (e.Fault == "") == (e.Operator == "") {
		return l.FailAt(n, `an event needs either the key "fault" or the key "operator"`)
	}
	if e.has(MovesClients) {
		return l.Refuse(path+"/operator", needsClusters)
	}
	v := FindVerb(e.Verb())
	parts := []func(*Scenario, *Event, *Verb, string) *yamltree.Error{l.checkKeys, l.checkWords, l.checkSpan, l.checkProgramEvent}
	if !l.Failed(nodePaths...) && !(l.Failed("timeline") && s.anyEvent(AddsBrokers|AddsControllers)) {
		parts = append(parts, l.checkTargets)
		if !l.Failed("cluster", "topics", "workload") {
			parts = append(parts, l.checkVerb)
		}
	}
	for _, part := range parts {
		if err := part(s, e, v, path); err != nil {
			return err
		}
	}
	return nil
}

// checkVerb applies a verb's own rules.
func (l *loader) checkVerb(s *Scenario, e *Event, _ *Verb, path string) (err *yamltree.Error) {
	updateKeys(&e.Action, func(keys checker) { err = keys.check(l, s, e, path) })
	return err
}

// checkKeys holds an event to the keys of its verb.
func (l *loader) checkKeys(_ *Scenario, _ *Event, v *Verb, path string) *yamltree.Error {
	options, oneOf := v.keys("", ""), v.keys("need", "one")
	for _, f := range schema.Fields(reflect.TypeFor[Event]()) {
		if key := f.Key; l.Has(path+"/"+key) && !slices.Contains(options, key) && actions.hasKey(key) {
			takes := "it takes none"
			if len(options) > 0 {
				takes = "it takes: " + strings.Join(options, ", ")
			}
			return l.Refuse(path+"/"+key, fmt.Sprintf("%s does not take the key %q; %s", v.Name, key, takes))
		}
	}
	missing := func(key string) *yamltree.Error {
		return l.Refuse(path, fmt.Sprintf("%s needs the key %q", v.Name, key))
	}
	for _, key := range v.keys("need", "yes") {
		if !l.Has(path + "/" + key) {
			return missing(key)
		}
	}
	if len(oneOf) > 0 && !slices.ContainsFunc(oneOf, func(key string) bool { return l.Has(path + "/" + key) }) {
		return l.Refuse(path, fmt.Sprintf("%s does nothing: it needs one of: %s", v.Name, strings.Join(oneOf, ", ")))
	}
	for _, key := range []struct {
		name string
		need need
	}{{"for", v.lasts}, {"target", v.target}} {
		given := l.Has(path + "/" + key.name)
		if key.need == required && !given {
			return missing(key.name)
		}
		if key.name == "for" && given && v.takes("down_for") {
			return l.Refuse(path+"/for", v.Name+" lasts until its nodes serve again; down_for says how long each stays down")
		}
		if key.need == never && given {
			return l.Refuse(path+"/"+key.name, fmt.Sprintf("%s does not take the key %q", v.Name, key.name))
		}
	}
	return nil
}

// checkWords refuses a word that only another verb allows for the same key.
func (l *loader) checkWords(_ *Scenario, e *Event, v *Verb, path string) *yamltree.Error {
	for _, f := range schema.Fields(v.typ) {
		if len(f.Words) == 0 || f.Type.Kind() != reflect.String || !l.Has(path+"/"+f.Key) {
			continue
		}
		if word := f.Get(reflect.ValueOf(e.Action).Elem()).String(); !slices.Contains(f.Words, word) {
			return l.Refuse(path+"/"+f.Key, fmt.Sprintf("the %s of %s is one of: %s", f.Key, v.Name, strings.Join(f.Words, ", ")))
		}
	}
	return nil
}

// checkSpan keeps an event inside the scenario and its two spellings of "until
// when" equal.
func (l *loader) checkSpan(s *Scenario, e *Event, v *Verb, path string) *yamltree.Error {
	if e.At >= s.Duration {
		return l.Refuse(path+"/at", fmt.Sprintf("begins after the end of the scenario at %s", s.Duration))
	}
	if l.Has(path+"/for") && e.For == 0 {
		return l.Refuse(path+"/for", "for must be above zero")
	}
	if l.Has(path+"/restart_after") && e.RestartAfter() == 0 {
		return l.Refuse(path+"/restart_after", "restart_after must be above zero; leave it out to keep the node down")
	}
	if l.Has(path+"/for") && l.Has(path+"/restart_after") {
		return l.Refuse(path+"/restart_after", "for and restart_after mean the same; use one")
	}
	if e.End() > s.Duration {
		key := "/for"
		if e.RestartAfter() > 0 {
			key = "/restart_after"
		}
		return l.Refuse(path+key, fmt.Sprintf("%s ends at %s, after the end of the scenario at %s", v.Name, e.End(), s.Duration))
	}
	if v.takes("restart_after") {
		e.For = max(e.For, e.RestartAfter())
		e.SetRestartAfter(e.For)
	}
	return nil
}

func (l *loader) checkTargets(s *Scenario, e *Event, v *Verb, path string) *yamltree.Error {
	for _, t := range []struct {
		key    string
		target *Target
	}{{"/target", &e.Target}, {"/from", e.From()}, {"/to", e.To()}} {
		if err := l.checkTarget(s, t.target, path+t.key); err != nil {
			return err
		}
		for _, name := range t.target.Nodes {
			if at := addedAt(s, name); at > e.At {
				return l.Fail(l.At(path+t.key), fmt.Sprintf("%s is added only at %s", name, at), t.target.Text)
			}
		}
	}
	if e.Target.Kind != TargetNone && v.targets&AtNodes == 0 && e.Target.Kind != TargetZone {
		return l.Fail(l.At(path+"/target"), v.Name+" needs a zone as its target, such as { zone: b }", e.Target.Text)
	}
	if e.Target.Kind == TargetClients && v.targets&AtClients == 0 && !s.IsProgram(&e.Target) {
		return l.Refuse(path+"/target", v.Name+" affects nodes, not clients")
	}
	if e.To().Kind == TargetClients {
		return l.Refuse(path+"/to", v.Name+" affects nodes, not clients")
	}
	return l.checkDisk(s, e, v, path)
}

// checkTarget refuses a target that is nothing.
func (l *loader) checkTarget(s *Scenario, t *Target, path string) *yamltree.Error {
	place := path
	if l.Has(path + "/value") {
		place += "/value"
	}
	n := l.At(place)
	if l.Failed("workload") && (t.Kind == TargetClients || t.Kind == TargetCoordinatorOf) {
		return yamltree.Skipped
	}
	switch t.Kind {
	case TargetZone:
		return l.knownZone(s, t.Zone, place)
	case TargetCluster:
		return l.FailAt(n, needsClusters)
	case TargetNodes:
		for i, name := range t.Nodes {
			if err := l.knownNode(s, name, l.item(place, i)); err != nil {
				return err
			}
		}
	case TargetClients:
		for i, name := range t.Clients {
			if names := slices.Concat(s.Workload.clients(), s.programNames(), s.Program.serverNames()); !slices.Contains(names, name) {
				return l.Refuse(l.item(place, i), "no client of the workload has this name", nearest(name, names))
			}
		}
	case TargetLeaderOf, TargetFollowerOf:
		if l.createdByProgram(s, t.Topic) {
			return nil
		}
		topic, err := l.topic(s, t.Topic, place)
		if err != nil {
			return err
		}
		if count := s.PartitionsEver(topic); int64(t.Partition) >= count {
			return l.FailAt(n, fmt.Sprintf("%s has partitions 0 to %d", topic.Name, count-1))
		}
		if t.Kind == TargetFollowerOf && topic.ReplicationFactor == 1 {
			return l.FailAt(n, topic.Name+" has no followers: its replication.factor is 1")
		}
	case TargetCoordinatorOf:
		if len(s.groupNames()) == 0 || s.Program != nil {
			return nil // it is one of somebody's own program: simrun exec
		}
		return l.knownGroup(s, t.Group, place)
	case TargetRandom:
		if brokers := s.Cluster.brokerCount(); t.Count > brokers {
			return l.FailAt(n, fmt.Sprintf("there are only %d brokers", brokers))
		}
	}
	return nil
}

// item is where the i-th word of a list stands: a list of one may be the word alone.
func (l *loader) item(list string, i int) string {
	if item := fmt.Sprintf("%s[%d]", list, i); l.Has(item) {
		return item
	}
	return list
}

// clients lists what a target may call clients: a name for all of it, or one with
// its number.
func (w *Workload) clients() (names []string) {
	for i := range w.Producers {
		names = append(names, clientNames(w.Producers[i].Name, w.Producers[i].Count)...)
	}
	for i := range w.Consumers {
		names = append(names, clientNames(w.Consumers[i].Name, w.Consumers[i].Count)...)
	}
	return names
}

// clientNames are those of a group of clients: its own for all of them, and one for
// each.
func clientNames(group string, count int64) []string {
	names := []string{group}
	for i := range count {
		names = append(names, fmt.Sprintf("%s-%d", group, i+1))
	}
	return names
}

func (l *loader) knownNode(s *Scenario, name, path string) *yamltree.Error {
	var names []string
	for _, node := range s.Cluster.Nodes() {
		names = append(names, node.Name)
	}
	if slices.Contains(names, name) {
		return nil
	}
	if way := insteadOfPart(name); way != "" {
		return l.Fail(l.At(path), "unknown node: "+way, name)
	}
	known := strings.Join(names, ", ")
	if len(names) > 12 {
		known = fmt.Sprintf("%s to %s", names[0], names[len(names)-1])
	}
	return l.Fail(l.At(path), "unknown node; choose from: "+known, name, nearest(name, names))
}

func (l *loader) knownPartition(s *Scenario, name, path string) *yamltree.Error {
	target := Target{Kind: TargetLeaderOf, Text: name}
	var ok bool
	if target.Topic, target.Partition, ok = ParsePartition(name); !ok {
		return l.Refuse(path, "partition must be topic/partition, like orders/3")
	}
	return l.checkTarget(s, &target, path)
}

// checkSets refuses sets of zones and nodes that are unknown or overlap.
func (l *loader) checkSets(s *Scenario, sets [][]string, path string) *yamltree.Error {
	setOf := map[string]int{} // of each node; only looked up
	for i, set := range sets {
		if len(set) == 0 {
			return l.Refuse(path+"/between", "each set must name at least one zone or node")
		}
		for j, name := range set {
			item := l.At(l.item(fmt.Sprintf("%s/between[%d]", path, i), j))
			nodes, isZone := members(s, name), slices.Contains(s.Cluster.Zones, name)
			switch {
			case isZone && !s.Inhabited(name):
				return l.FailAt(item, emptyZone)
			case !isZone && len(nodes) == 0 && !s.IsClient(name):
				all := slices.Clone(s.Cluster.Zones)
				for _, node := range s.Cluster.Nodes() {
					all = append(all, node.Name)
				}
				return l.FailAt(item, "neither a zone, a node nor a client; zones are: "+strings.Join(s.Cluster.Zones, ", "), nearest(name, all))
			}
			for _, node := range nodes {
				if earlier, known := setOf[node]; known && earlier != i {
					return l.FailAt(item, "this node is in both sets")
				}
				setOf[node] = i
			}
		}
	}
	return nil
}

// members lists the nodes of a zone, or a node by itself.
func members(s *Scenario, name string) []string {
	var out []string
	for _, node := range s.Cluster.Nodes() {
		if node.Zone == name || node.Name == name {
			out = append(out, node.Name)
		}
	}
	return out
}

// checkDown holds the replacement of a disk to nodes that are down at that time: a
// process does not survive the loss of its files, so that it would be a kill in
// disguise.
func (l *loader) checkDown(s *Scenario, e *Event, path, key string) *yamltree.Error {
	nodes := s.nodesOf(&e.Target)
	if len(nodes) == 0 {
		return l.Fail(l.At(path+"/target"), key+" needs a target that an earlier event takes down, given as node names or as a zone",
			e.Target.Text)
	}
	for _, name := range nodes {
		if !slices.ContainsFunc(s.Timeline, func(o Event) bool {
			return o.TakesDown() && o.At < e.At && e.At < until(s, &o) && slices.Contains(down(s, &o), name)
		}) {
			return l.Refuse(path+"/"+key, fmt.Sprintf("%s is running at that time; take it down with kill or power_loss first", name))
		}
	}
	return nil
}

// down lists the nodes that an event is known to take down, or to stop, before
// the run.
func down(s *Scenario, e *Event) []string {
	if !e.has(TakesDown | Freezes) {
		return nil
	}
	return s.nodesOf(&e.Target)
}

// nodesOf lists the nodes that a target names; others are found when the event begins.
func (s *Scenario) nodesOf(t *Target) []string {
	if t.Kind == TargetNodes {
		return t.Nodes
	}
	return members(s, t.Zone)
}

// until is when an event that takes nodes down gives them back.
func until(s *Scenario, e *Event) time.Duration {
	if e.For == 0 {
		return s.Duration
	}
	return e.End()
}

// checkOverlap refuses two events that take the same nodes down at once, and the
// restart of one that is down: the second would do nothing, or the end of the
// first would undo it.
func (l *loader) checkOverlap(s *Scenario) *yamltree.Error {
	for i := range s.Timeline {
		for j := range i {
			first, second := j, i
			if s.Timeline[i].At < s.Timeline[j].At {
				first, second = i, j
			}
			a, b := &s.Timeline[first], &s.Timeline[second]
			if b.At >= until(s, a) {
				continue
			}
			hit := down(s, b)
			if b.has(Restarts) && !b.has(OneAtATime) {
				hit = s.nodesOf(&b.Target)
			}
			for _, name := range hit {
				if slices.Contains(down(s, a), name) {
					return l.Refuse(fmt.Sprintf("timeline[%d]/target", second), fmt.Sprintf("%s is already down at that time (line %d)", name, a.Line))
				}
			}
		}
	}
	return nil
}
