package realfault

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// resolve turns a target into nodes, from what the cluster says when the event
// begins.
func (f *Injector) resolve(ctx context.Context, t *spec.Target) ([]*process.Node, error) {
	brokers := f.Cluster.Brokers()
	switch t.Kind {
	case spec.TargetZone:
		return f.where(func(n *process.Node) bool { return n.Zone == t.Zone }), nil
	case spec.TargetNodes:
		return f.where(func(n *process.Node) bool {
			return slices.Contains(t.Nodes, n.Name) || slices.Contains(t.Nodes, n.Zone)
		}), nil
	case spec.TargetLeaderOf, spec.TargetFollowerOf:
		id, err := f.replica(ctx, t)
		if err != nil {
			return nil, err
		}
		return f.byID(id)
	case spec.TargetCoordinatorOf:
		id, err := f.Admin.Coordinator(ctx, t.Group)
		if err != nil {
			return nil, err
		}
		return f.byID(id)
	case spec.TargetActiveController:
		id, err := f.activeController(ctx)
		if err != nil {
			return nil, err
		}
		return f.byID(id)
	case spec.TargetOne:
		return f.draw(1), nil
	case spec.TargetRandom:
		return f.draw(int(t.Count)), nil
	case spec.TargetMinority:
		return f.draw((len(brokers) - 1) / 2), nil
	case spec.TargetMajority:
		return f.draw(len(brokers)/2 + 1), nil
	case spec.TargetAll:
		return f.Cluster.Members(), nil
	case spec.TargetControllers:
		return f.where(func(n *process.Node) bool { return n.Controller }), nil
	case spec.TargetBrokers, spec.TargetPrimaries, spec.TargetNone:
		return brokers, nil
	}
	return nil, fmt.Errorf("a real run does not support the target %s", t.Text)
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

func (f *Injector) byID(id int32) ([]*process.Node, error) {
	if nodes := f.where(func(n *process.Node) bool { return n.ID == id }); len(nodes) > 0 {
		return nodes, nil
	}
	return nil, fmt.Errorf("the cluster reports node %d, which is not in the scenario", id)
}

func (f *Injector) draw(n int) []*process.Node {
	out := shuffled(f, f.Cluster.Brokers())
	return out[:min(n, len(out))]
}

func shuffled[T any](f *Injector, all []T) []T {
	out := slices.Clone(all)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.random.Shuffle(len(out), func(i, j int) { out[i], out[j] = out[j], out[i] })
	return out
}

// replica is the leader of a partition, or its first follower in sync.
func (f *Injector) replica(ctx context.Context, t *spec.Target) (int32, error) {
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
func (f *Injector) activeController(ctx context.Context) (int32, error) {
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
