package realfault

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Resolve turns a target into nodes, from what the cluster says when the event begins.
func (f *Outside) Resolve(ctx context.Context, t *spec.Target) ([]plan.Node, error) {
	brokers := f.matching(func(n plan.Node) bool { return !n.Controller })
	switch t.Kind {
	case spec.TargetZone:
		return f.matching(func(n plan.Node) bool { return n.Zone == t.Zone }), nil
	case spec.TargetNodes:
		return f.matching(func(n plan.Node) bool { return slices.Contains(t.Nodes, n.Name) || slices.Contains(t.Nodes, n.Zone) }), nil
	case spec.TargetLeaderOf, spec.TargetFollowerOf:
		return f.byID(f.replica(ctx, t))
	case spec.TargetCoordinatorOf:
		return f.byID(f.Admin.Coordinator(ctx, t.Group))
	case spec.TargetActiveController:
		return f.byID(f.activeController(ctx))
	case spec.TargetOne, spec.TargetRandom, spec.TargetMinority, spec.TargetMajority:
		return shuffled(f, brokers)[:DrawnBrokers(t, len(brokers))], nil
	case spec.TargetAll:
		return f.members(), nil
	case spec.TargetControllers:
		return f.matching(func(n plan.Node) bool { return n.Controller }), nil
	case spec.TargetBrokers, spec.TargetPrimaries, spec.TargetNone:
		return brokers, nil
	}
	return nil, fmt.Errorf("a real run does not support the target %s", t.Text)
}

// DrawnBrokers is how many of some brokers a target picks when its event begins. It is 0 if the target names its nodes.
func DrawnBrokers(t *spec.Target, brokers int) int {
	switch t.Kind {
	case spec.TargetOne, spec.TargetLeaderOf, spec.TargetFollowerOf, spec.TargetCoordinatorOf:
		return min(1, brokers)
	case spec.TargetRandom:
		return min(int(t.Count), brokers)
	case spec.TargetMinority:
		return (brokers - 1) / 2
	case spec.TargetMajority:
		return min(brokers/2+1, brokers)
	}
	return 0
}

func (f *Outside) matching(is func(plan.Node) bool) []plan.Node {
	return slices.DeleteFunc(f.members(), func(n plan.Node) bool { return !is(n) })
}

// processesOf returns the processes of the nodes of a target.
func (f *Injector) processesOf(ctx context.Context, t *spec.Target) (processes []*process.Node, err error) {
	nodes, err := f.Resolve(ctx, t)
	for _, node := range nodes {
		processes = append(processes, f.where(func(n *process.Node) bool { return n.Name == node.Name })...)
	}
	return processes, err
}

func (f *Injector) where(is func(*process.Node) bool) (out []*process.Node) {
	for _, n := range f.Cluster.Members() {
		if is(n) {
			out = append(out, n)
		}
	}
	return out
}

// withPartners adds the nodes that the scenario puts into one process with some nodes. Here each has a process of its own.
func (f *Injector) withPartners(nodes []*process.Node) []*process.Node {
	for _, hit := range nodes {
		pair := f.Plan.WithPartners(hit.Name)
		nodes = lists.AppendNew(nodes, f.where(func(n *process.Node) bool { return slices.Contains(pair, n.Name) })...)
	}
	return nodes
}

// byID returns the node whose id a request has found, unless the request has failed.
func (f *Outside) byID(id int32, err error) ([]plan.Node, error) {
	if err != nil {
		return nil, err
	}
	if nodes := f.matching(func(n plan.Node) bool { return n.ID == id }); len(nodes) > 0 {
		return nodes, nil
	}
	return nil, fmt.Errorf("the cluster reports node %d, which is not in the scenario", id)
}

func shuffled[T any](f *Outside, all []T) []T {
	out := slices.Clone(all)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.random.Shuffle(len(out), func(i, j int) { out[i], out[j] = out[j], out[i] })
	return out
}

// replica is the leader of a partition, or its first follower in sync.
func (f *Outside) replica(ctx context.Context, t *spec.Target) (int32, error) {
	m, err := f.Admin.Describe(ctx, t.Topic)
	if err != nil {
		return 0, fmt.Errorf("find the leader of %s/%d: %w", t.Topic, t.Partition, err)
	}
	for _, topic := range m.Topics {
		if topic.Topic == nil || *topic.Topic != t.Topic {
			continue
		}
		for _, p := range topic.Partitions {
			if p.Partition != t.Partition {
				continue
			}
			if t.Kind == spec.TargetLeaderOf && p.Leader >= 0 {
				return p.Leader, nil
			}
			for _, id := range p.ISR {
				if id != p.Leader {
					return id, nil
				}
			}
		}
	}
	return 0, fmt.Errorf("%s/%d has no such replica now", t.Topic, t.Partition)
}

// activeController asks for the leader of the metadata quorum.
func (f *Outside) activeController(ctx context.Context) (int32, error) {
	req := kmsg.NewPtrDescribeQuorumRequest()
	t := kmsg.NewDescribeQuorumRequestTopic()
	t.Topic = "__cluster_metadata"
	t.Partitions = append(t.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
	req.Topics = append(req.Topics, t)
	resp, err := req.RequestWith(ctx, f.Admin.Client)
	if err != nil {
		return 0, fmt.Errorf("find the active controller: %w", err)
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			return p.LeaderID, nil
		}
	}
	return 0, errors.New("the cluster has no active controller")
}
