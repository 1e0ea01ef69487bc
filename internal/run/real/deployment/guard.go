package deployment

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

const minISRProperty = "min.insync.replicas"

// topic is a topic that is not the rehearsal's own.
type topic struct {
	name       string
	isInternal bool
	minISR     int
	partitions []kmsg.MetadataResponseTopicPartition
}

// otherTopics reads the topics that are not the rehearsal's own, from a broker without a fault.
func (s *session) otherTopics(ctx context.Context) (topics []topic, err error) {
	ctx, cancel := context.WithTimeout(ctx, requestLimit)
	defer cancel()
	m, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, router{s.admin, s.healthyBrokers})
	if err != nil {
		return nil, fmt.Errorf("read the topics: %w", err)
	}
	for _, t := range m.Topics {
		if t.Topic != nil && !slices.Contains(s.Topics, *t.Topic) && !slices.Contains(s.loadTopics, *t.Topic) {
			topics = append(topics, topic{name: *t.Topic, isInternal: t.IsInternal, partitions: t.Partitions})
		}
	}
	return topics, nil
}

// checkInSync fails unless each partition of the other topics has a leader, and all of its replicas in sync.
func (s *session) checkInSync() error {
	topics, err := s.otherTopics(context.Background())
	if err != nil {
		return err
	}
	var behind []string
	for _, t := range topics {
		for _, p := range t.partitions {
			if p.Leader < 0 || len(p.ISR) < len(p.Replicas) {
				behind = append(behind, fmt.Sprintf("%s-%d", t.name, p.Partition))
			}
		}
	}
	if len(behind) > 0 {
		return fmt.Errorf("%s without a leader or with a replica out of sync: %s",
			plural.Of(len(behind), "partition"), yamltree.ListNames(behind))
	}
	return nil
}

// checkHealth fails unless every node serves, every voter follows, and every replica is in sync.
func (s *session) checkHealth() error {
	const firstProbes = 10 * probeLimit
	if err := errors.Join(s.awaitNodes(s.Cluster.Nodes, firstProbes), s.checkInSync()); err != nil {
		return err
	}
	return s.await(firstProbes, s.checkQuorum)
}

// checkQuorum fails unless every voter follows the active controller. A combined node can serve as a broker before it does.
func (s *session) checkQuorum() error {
	if len(s.Cluster.voters()) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestLimit)
	defer cancel()
	q, err := describeQuorum(ctx, s.admin)
	if err != nil {
		return fmt.Errorf("the quorum has no leader: %w", err)
	}
	if behind := s.Cluster.where(func(n Node) bool { return n.IsController && !q.follows(n.ID) }); len(behind) > 0 {
		return errors.New("not following the active controller: " + listNodes(behind))
	}
	return nil
}

// checkTopicsAreVisible fails if the brokers hold a topic that their metadata hides from this user. Only DescribeLogDirs shows those.
func (s *session) checkTopicsAreVisible(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, requestLimit)
	defer cancel()
	dirs, err := kadm.NewClient(s.admin).DescribeAllLogDirs(ctx, nil)
	isMissing := func(n Node) bool { return len(dirs[n.ID]) == 0 }
	if err == nil && slices.ContainsFunc(s.Cluster.brokers(), isMissing) {
		err = kerr.ClusterAuthorizationFailed // an old broker denies by an empty response
	}
	if err != nil {
		return fmt.Errorf("simrun cannot list the replicas, so it cannot protect other topics; it needs Describe on the cluster: %w", err)
	}
	topics, err := s.otherTopics(ctx)
	if err != nil {
		return err
	}
	visible, hidden := map[string]bool{metadataTopic: true}, map[string]bool{}
	for _, t := range topics {
		visible[t.name] = true
	}
	dirs.Each(func(dir kadm.DescribedLogDir) {
		for name := range dir.Topics {
			if !visible[name] && !slices.Contains(s.loadTopics, name) {
				hidden[name] = true
			}
		}
	})
	if len(hidden) > 0 {
		return fmt.Errorf("this user cannot see %s, so simrun cannot protect them; it needs Describe and DescribeConfigs on all topics",
			plural.Of(len(hidden), "topic"))
	}
	return nil
}

// guard protects the other users of a cluster from faults.
type guard struct {
	*session
	minISR map[string]int // by topic
}

// protectedTopics returns the topics that must stay writable. The internal topics matter only if the cluster has other users.
func (g *guard) protectedTopics(ctx context.Context) ([]topic, error) {
	topics, err := g.otherTopics(ctx)
	if err != nil || !slices.ContainsFunc(topics, func(t topic) bool { return !t.isInternal }) {
		return nil, err
	}
	var unknown []string
	for _, t := range topics {
		if g.minISR[t.name] == 0 {
			unknown = append(unknown, t.name)
		}
	}
	if len(unknown) > 0 {
		ctx, cancel := context.WithTimeout(ctx, requestLimit)
		defer cancel()
		configs, err := survey.Configs(ctx, g.admin, kmsg.ConfigResourceTypeTopic, unknown, minISRProperty)
		for _, name := range unknown {
			if g.minISR[name], _ = strconv.Atoi(configs[name][minISRProperty].Value); g.minISR[name] < 1 {
				return nil, errors.Join(fmt.Errorf("simrun cannot read %s of %s; it needs DescribeConfigs on all topics", minISRProperty, name), err)
			}
		}
	}
	for i := range topics {
		topics[i].minISR = g.minISR[topics[i].name]
	}
	return topics, nil
}

// loss is the nodes that are out of service at one time.
type loss struct {
	nodes []int32
	// anyBrokers and anyVoters count further nodes, which are chosen only when their events begin.
	anyBrokers, anyVoters int
}

// checkLoss fails if a loss can stop the writes to one of some topics, or leave them without a controller.
func (c *Cluster) checkLoss(topics []topic, l loss) error {
	if len(topics) == 0 {
		return nil
	}
	var offline []string
	for _, t := range topics {
		isOffline := func(p kmsg.MetadataResponseTopicPartition) bool {
			return len(lists.Without(p.ISR, l.nodes))-l.anyBrokers < min(t.minISR, len(p.Replicas))
		}
		if slices.ContainsFunc(t.partitions, isOffline) {
			offline = append(offline, t.name)
		}
	}
	if len(offline) > 0 {
		slices.Sort(offline)
		return fmt.Errorf("it can take other topics offline, or below their %s: %s; hit fewer nodes, or give those topics more replicas",
			minISRProperty, yamltree.ListNames(offline))
	}
	left := c.where(func(n Node) bool { return n.IsController && !slices.Contains(l.nodes, n.ID) })
	combined := len(lists.Filter(left, func(n Node) bool { return n.IsBroker }))
	if voters := len(c.voters()); voters > 0 && 2*(len(left)-l.anyVoters-min(l.anyBrokers, combined)) <= voters {
		return errors.New("it can leave the controllers without a majority, and then no other topic gets a new leader; hit fewer nodes")
	}
	return nil
}
