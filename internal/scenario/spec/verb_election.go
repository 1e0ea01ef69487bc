package spec

import (
	"cmp"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// PreferredElection is the operator action preferred_election.
type PreferredElection struct {
	Topic     string `key:"topic" doc:"only the partitions of this topic."`
	Partition string `key:"partition" doc:"only this topic/partition."`
}

// UncleanElection is the operator action unclean_election.
type UncleanElection PreferredElection

func init() {
	defineVerb(&PreferredElection{}, Verb{
		Name: "preferred_election", Operator: true,
		Example: "{ at: 10s, operator: preferred_election, topic: orders }",
		doc: "Each partition's first replica becomes its leader, if that replica is in sync, as with kafka-leader-election. " +
			"Without 'topic' or 'partition' it applies to the whole cluster. It has no effect if no leader changes.",
	})
	defineVerb(&UncleanElection{}, Verb{
		Name: "unclean_election", Operator: true,
		Example: "{ at: 10s, operator: unclean_election, topic: orders }",
		doc: "Each partition without a leader gets any running replica as its leader, as with kafka-leader-election " +
			"--election-type unclean. That replica may lack acknowledged records, so the topic's guarantees are those of " +
			"unclean.leader.election.enable=true. Without 'topic' or 'partition' it applies to the whole cluster, with its " +
			"internal topics. It has no effect if no leader changes.",
	})
}

func (*PreferredElection) traits(*Event) Trait { return KeepsReplicas | ElectsLeaders }

func (*UncleanElection) traits(*Event) Trait { return KeepsReplicas | ElectsLeaders | ElectsUncleanly }

func (p *PreferredElection) check(l *loader, s *Scenario, _ *Event, path string) *yamltree.Error {
	switch {
	case p.Topic != "" && p.Partition != "":
		return l.Refuse(path+"/partition", "topic and partition exclude each other; use one")
	case p.Partition != "":
		return l.knownPartition(s, p.Partition, path+"/partition")
	case p.Topic != "":
		_, err := l.topic(s, p.Topic, path+"/topic")
		return err
	}
	return nil
}

func (u *UncleanElection) check(l *loader, s *Scenario, e *Event, path string) *yamltree.Error {
	return (*PreferredElection)(u).check(l, s, e, path)
}

func (p *PreferredElection) change() string { return cmp.Or(p.Partition, p.Topic, "all partitions") }

func (u *UncleanElection) change() string { return (*PreferredElection)(u).change() }

// Covers reports whether the election applies to some partition of a topic.
func (u *UncleanElection) Covers(topic string) bool {
	return cmp.Or(u.Topic, topicOf(u.Partition), topic) == topic
}

// electsUncleanly reports whether an operator may elect an unclean leader in a topic. The empty name stands for the internal topics.
func (s *Scenario) electsUncleanly(topic string) bool {
	for _, u := range eventsOf[*UncleanElection](s) {
		if u.Covers(topic) {
			return true
		}
	}
	return false
}

// InternalUncleanElection reports whether the internal topics can get an unclean leader at any time of the run.
func (s *Scenario) InternalUncleanElection() bool {
	return s.Cluster.Brokers.Settings.TopicDefaults.UncleanLeaderElection || s.electsUncleanly("")
}

// follow gives a leader its partitions back, soon after the leader has returned from a crash.
func (*PreferredElection) follow(g *Generator, e, earlier *Event) bool {
	if !earlier.TakesDown() || earlier.For == 0 || !g.Scenario.includesLeader(&earlier.Target) || !g.chance("preferred election", 80) {
		return false
	}
	rejoined := max(earlier.End(), earlier.At+g.Scenario.brokerSession()) + g.Scenario.launchTime() + 2*trafficGap
	e.At = rejoined + g.millis("until the election", 0, 5*time.Second)
	return true
}

// includesLeader reports whether a target probably includes the preferred leader of a partition that has other replicas.
func (s *Scenario) includesLeader(t *Target) bool {
	count := int64(len(s.firstNodes(brokers)))
	switch t.Kind {
	case TargetLeaderOf:
		return s.Topic(t.Topic).ReplicationFactor > 1
	case TargetOne, TargetMinority, TargetZone:
		isLedByAll := func(topic Topic) bool { return topic.ReplicationFactor > 1 && topic.Partitions >= count }
		return s.selectionOf(t).count > 0 && slices.ContainsFunc(s.Topics, isLedByAll)
	}
	return false
}

// likelyHits needs preferred replicas that are in sync again, and that no other election has made leaders.
func (*PreferredElection) likelyHits(f *forecast, e *Event) bool {
	b := &f.Cluster.Brokers.Settings
	if b.AutoLeaderRebalanceEnable && time.Duration(b.LeaderImbalanceCheckIntervalSeconds)*time.Second <= e.At {
		return false
	}
	elects := func(other *Event) bool { return other.has(ElectsLeaders) }
	return f.stoppedAmong(f.firstNodes(brokers), trafficGap) == 0 && !slices.ContainsFunc(f.earlier(), elects)
}

// arrange isolates the follower of a partition with two replicas, and then kills its leader. The election comes once the follower is
// back, and the controller has fenced the leader.
func (u *UncleanElection) arrange(g *Generator, e *Event) bool {
	s, topic := g.Scenario, g.topic("uncleanly elected topic")
	fenced := s.brokerSession() + trafficGap
	isLongEnough := g.From+2*fenced+2*time.Second <= g.Until
	// With a higher minimum the follower would stay eligible to lead (KIP-966).
	needsOperator := topic.ReplicationFactor == 2 && topic.Settings.MinInsyncReplicas == 1 && !topic.Settings.UncleanLeaderElection
	if !needsOperator || !isLongEnough || len(s.Timeline) > 0 || !g.chance("unclean election", 70) {
		return false
	}
	isolation, crash := FindVerb("partition").Blank(), FindVerb("kill").Blank()
	Edit[Partition](&isolation.Action).Shape = "isolate"
	isolation.At, isolation.For, isolation.Target = g.From, fenced, Target{Kind: TargetFollowerOf, Topic: topic.Name}
	crash.At, crash.For, crash.Target = isolation.End()-time.Second, fenced+2*time.Second, Target{Kind: TargetLeaderOf, Topic: topic.Name}
	s.Timeline = append(s.Timeline, isolation, crash)
	e.At = g.From + 2*fenced
	if g.chance("of one partition", 70) {
		u.Partition = topic.Name + "/0"
	}
	return true
}
