package spec

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// This file forecasts, from a scenario alone, whether a drawn event will have an effect. A wrong forecast only wastes a
// fault, since each run reports the faults that missed. Scenario.Misses has the rules that are certain.

const (
	// trafficGap is longer than the time between two heartbeats, or between two fetches that find nothing.
	trafficGap = 2500 * time.Millisecond
	// joinTime is how long a new member may wait for its partitions.
	joinTime = 4 * time.Second
	// haltTime is how long a broker that has halted stays down.
	haltTime = 5 * time.Second
)

// LikelyToHit reports whether an event of the timeline will probably have an effect, beside the other events.
func LikelyToHit(s *Scenario, e *Event) bool {
	f := &forecast{Scenario: s, event: e}
	if !f.resolves(&e.Target) || !f.resolves(e.From()) || !f.resolves(e.To()) {
		return false
	}
	if keys, ok := e.Action.(forecaster); ok {
		return keys.likelyHits(f, e)
	}
	return !e.has(NeedsProcess|TakesDown|Freezes) || f.anyRuns(&e.Target)
}

// forecast is what the rest of a scenario leaves of the cluster and its load when an event begins.
type forecast struct {
	*Scenario
	event *Event
}

// selection is a number of nodes, which a run chooses from some candidates.
type selection struct {
	candidates []string
	count      int
}

func (s *Scenario) selectionOf(t *Target) selection {
	all := s.firstNodes(s.parties(t))
	switch t.Kind {
	case TargetNone, TargetClients:
		return selection{}
	case TargetNodes, TargetZone:
		named := slices.DeleteFunc(all, func(name string) bool { return !slices.Contains(s.nodesOf(t), name) })
		return selection{named, len(named)}
	case TargetAll, TargetBrokers, TargetControllers, TargetPrimaries:
		return selection{all, len(all)}
	case TargetRandom:
		return selection{all, int(t.Count)}
	case TargetMinority:
		return selection{all, (len(all) - 1) / 2}
	case TargetMajority:
		return selection{all, len(all)/2 + 1}
	}
	return selection{all, 1}
}

// launchTime is the longest time from the launch of a node's process until it runs.
func (s *Scenario) launchTime() time.Duration {
	if !s.BehavesAsKafka() {
		return 0
	}
	return jvmStartTime.Max
}

func (s *Scenario) brokerSession() time.Duration {
	return time.Duration(s.Cluster.Brokers.Settings.SessionTimeoutMillis) * time.Millisecond
}

// outageOf returns the nodes that an event may stop, and when their processes run again.
func (s *Scenario) outageOf(e *Event) (stopped selection, back time.Duration) {
	stopped = s.selectionOf(&e.Target)
	switch {
	case s.endsFatalLeak(e):
		return s.selectionOf(&Target{Kind: TargetBrokers}), e.At + haltTime + s.launchTime()
	case e.has(OneAtATime):
		return selection{s.firstNodes(brokers), 1}, s.Duration
	case e.has(ChangesSoftware):
		return selection{s.firstNodes(nodes), 1}, s.Duration
	case e.has(RetiresBroker | RetiresController):
		return stopped, s.Duration
	case e.has(TakesDown):
		return stopped, until(s, e) + s.launchTime()
	case e.has(Freezes):
		return stopped, e.End()
	case e.has(Restarts):
		return stopped, e.At + trafficGap + e.DownFor() + s.launchTime()
	case e.has(HaltsBroker | FailsSyncs):
		return stopped, e.End() + haltTime + s.launchTime()
	}
	return selection{}, 0
}

// endsFatalLeak reports whether an event kills a producer whose leaked connections have been halting the brokers.
func (s *Scenario) endsFatalLeak(e *Event) bool {
	b := &s.Cluster.Brokers
	leaks := func(p Producer) bool {
		return p.NewClients != nil && p.NewClients.Leak && slices.Contains(e.Target.Clients, p.Name)
	}
	return (b.Heap > 0 || b.OpenFiles > 0) && slices.ContainsFunc(s.Workload.Producers, leaks)
}

// earlier lists the other events that have begun, or begin so soon that they race with the event.
func (f *forecast) earlier() (events []*Event) {
	for i := range f.Timeline {
		other := &f.Timeline[i]
		begin := other.At
		if f.endsFatalLeak(other) {
			begin = f.startOf(other.Target.Clients)
		}
		if other != f.event && begin <= f.event.At+f.lead() {
			events = append(events, other)
		}
	}
	return events
}

// lead is how long the event needs to take effect.
func (f *forecast) lead() time.Duration {
	if f.event.has(TakesDown | Freezes | SetsClock) {
		return 0
	}
	return min(f.event.For, time.Second)
}

// stoppedAmong is the largest number of some nodes that may be stopped, or have run for less than a recovery time.
func (f *forecast) stoppedAmong(names []string, recovery time.Duration) (count int) {
	for _, other := range f.earlier() {
		if stopped, back := f.outageOf(other); f.event.At <= back+recovery {
			count += min(stopped.count, len(names)-len(lists.Without(names, stopped.candidates)))
		}
	}
	return count
}

// anyRuns reports whether at least one process of a target runs.
func (f *forecast) anyRuns(t *Target) bool {
	if t.Kind == TargetClients {
		return f.clientsWork(t.Clients)
	}
	chosen := f.selectionOf(t)
	return f.stoppedAmong(chosen.candidates, 0) < chosen.count
}

// allServe reports whether all nodes of some roles run, and have had the time to rejoin the cluster.
func (f *forecast) allServe(roles party) bool {
	return f.stoppedAmong(f.firstNodes(roles), f.brokerSession()) == 0
}

// carriesLoad reports whether most brokers serve at the start of the event, or shortly before its end.
func (f *forecast) carriesLoad() bool {
	all := f.firstNodes(brokers)
	lastChance := max(0, f.event.For-trafficGap)
	return 2*f.stoppedAmong(all, f.brokerSession()-lastChance) < len(all)
}

// coversStart reports whether a killed broker of a target starts during the event, and at least some time before its end.
func (f *forecast) coversStart(t *Target, margin time.Duration) bool {
	return slices.ContainsFunc(f.Timeline, func(other Event) bool {
		stopped, back := f.outageOf(&other)
		isCertain := stopped.count == len(stopped.candidates)
		isIncluded := f.brokersOutside(t) == 0 || isCertain && sameTarget(t, &other.Target)
		restartsBroker := other.RestartAfter() > 0 && f.parties(&other.Target)&brokers != 0
		return restartsBroker && isIncluded && f.event.At <= other.End() && back+margin <= f.event.End()
	})
}

// resolves reports whether a role such as leader_of is filled. A node that has only just failed still has its role.
func (f *forecast) resolves(t *Target) bool {
	mayHaveFenced := func(other *Event) bool {
		_, back := f.outageOf(other)
		if other.has(CutsNetwork) && other.For >= f.brokerSession()/2 {
			back = other.End()
		}
		isNoticed := f.event.At-other.At >= trafficGap || other.has(Restarts|ChangesSoftware)
		return back > 0 && isNoticed && f.event.At < back+f.brokerSession()
	}
	isStable := !slices.ContainsFunc(f.earlier(), mayHaveFenced)
	missing := max(1, int64(f.stoppedAmong(f.firstNodes(brokers), f.brokerSession())))
	switch t.Kind {
	case TargetLeaderOf:
		return f.exists(t.Topic) && (isStable || f.Topic(t.Topic).ReplicationFactor > missing)
	case TargetFollowerOf:
		return f.exists(t.Topic) && (isStable || f.Topic(t.Topic).ReplicationFactor > missing+1)
	case TargetCoordinatorOf: // __consumer_offsets is created for the first group
		hasJoined := func(c Consumer) bool { return c.StartAt == 0 }
		return isStable && slices.ContainsFunc(f.Workload.Consumers, hasJoined)
	case TargetPrimaries:
		return isStable
	case TargetActiveController:
		return f.stoppedAmong(f.firstNodes(controllers), trafficGap) == 0 && !f.isCut()
	}
	return true
}

// exists reports whether no event has deleted a topic.
func (f *forecast) exists(topic string) bool {
	return !slices.ContainsFunc(f.earlier(), func(other *Event) bool { return other.has(DeletesRecords) && other.Topic() == topic })
}

// isCut reports whether another event may have blocked the connections on which the event waits for traffic.
func (f *forecast) isCut() bool {
	return slices.ContainsFunc(f.earlier(), func(other *Event) bool {
		blocks := other.has(CutsNetwork) || As[HoldRPC](other.Action).API != ""
		return blocks && f.event.End() < other.End()+trafficGap
	})
}

// exchangePackets reports whether two sets of zones or nodes have running nodes that talk to each other in any run.
func (f *forecast) exchangePackets(one, other []string) bool {
	inside := func(side []string, roles party) int {
		names := slices.Clone(side)
		for _, zone := range side {
			names = append(names, members(f.Scenario, zone)...)
		}
		all := f.firstNodes(roles)
		names = lists.Without(all, lists.Without(all, names))
		return max(0, len(names)-f.stoppedAmong(names, 0))
	}
	// Every node talks to the active controller, and each follower to its leader.
	hasActive := inside(one, controllers)+inside(other, controllers) == len(f.firstNodes(controllers))
	if hasActive && inside(one, nodes) > 0 && inside(other, nodes) > 0 {
		return true
	}
	pairs := inside(one, brokers) * inside(other, brokers)
	return pairs > 0 && f.replicatesBetween(2*pairs)
}

// replicatesBetween reports whether one of some ordered pairs of brokers probably are a follower and its leader.
func (f *forecast) replicatesBetween(pairs int) bool {
	const expectedMin = 3
	followers, count := 0, len(f.firstNodes(brokers))
	for i := range f.Topics {
		followers += int(f.Topics[i].Partitions * (f.Topics[i].ReplicationFactor - 1))
	}
	allPairs := count * (count - 1)
	return followers > 0 && (pairs >= allPairs || followers*pairs >= expectedMin*allPairs)
}
