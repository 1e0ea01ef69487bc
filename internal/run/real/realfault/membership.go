package realfault

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"syscall"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/run/real/timeline"
)

// addBrokers starts the brokers that an event adds, which have been waiting with a
// port and an empty directory, and waits until the cluster names them.
func (f *Injector) addBrokers(index int) timeline.Action {
	return func(ctx context.Context) (string, func() error, error) {
		added, err := f.startAddedNodes(index)
		if err != nil {
			return "", nil, err
		}
		return names(added), nil, f.Admin.Until(ctx, "add_brokers "+names(added), func(_ context.Context, m *kadm.Metadata) (bool, error) {
			missing := slices.ContainsFunc(added, func(n *process.Node) bool {
				return !slices.ContainsFunc(m.Brokers, func(b kadm.BrokerDetail) bool { return b.NodeID == n.ID })
			})
			return !missing, nil
		})
	}
}

// startAddedNodes starts the nodes that the event at an index adds.
func (f *Injector) startAddedNodes(index int) (added []*process.Node, err error) {
	for _, n := range f.Cluster.Nodes {
		if n.AddedBy != index+1 {
			continue
		}
		if err := n.Start(); err != nil {
			return nil, err
		}
		added = append(added, n)
	}
	return added, nil
}

// decommission takes a broker out of the cluster as an operator's script does:
// its replicas go to others, then it ends, then it is unregistered.
func (f *Injector) decommission(ctx context.Context, nodes []*process.Node) (func() error, error) {
	n := nodes[0]
	err := f.Admin.Until(ctx, "move the replicas of "+n.Name, func(ctx context.Context, m *kadm.Metadata) (bool, error) {
		return f.empty(ctx, m, n)
	})
	if err != nil {
		return nil, err
	}
	n.Leave()
	n.End(syscall.SIGTERM)
	stop, cancel := context.WithTimeout(ctx, stopLimit)
	defer cancel()
	if err := n.Wait(stop); err != nil {
		return nil, err
	}
	// Until its session has ended it may have been given a replica of a new topic.
	err = f.Admin.Until(ctx, "move the last replicas of "+n.Name, func(ctx context.Context, m *kadm.Metadata) (bool, error) {
		fenced := !slices.ContainsFunc(m.Brokers, func(b kadm.BrokerDetail) bool { return b.NodeID == n.ID })
		empty, err := f.empty(ctx, m, n)
		return fenced && empty, err
	})
	if err != nil {
		return nil, err
	}
	req := kmsg.NewPtrUnregisterBrokerRequest()
	req.BrokerID = n.ID
	return nil, f.Admin.Until(ctx, "unregister "+n.Name, func(ctx context.Context, _ *kadm.Metadata) (bool, error) {
		resp, err := req.RequestWith(ctx, f.Admin.Client)
		if err != nil {
			return false, err
		}
		// Its session may not have ended yet; or the answer to an earlier request was lost.
		err = kerr.ErrorForCode(resp.ErrorCode)
		return err == nil || err == kerr.BrokerIDNotRegistered, err //nolint:errorlint // franz-go's own values
	})
}

// empty tells whether a broker holds no replica, and asks for a successor of each
// that it holds and nobody moves yet.
func (f *Injector) empty(ctx context.Context, m *kadm.Metadata, n *process.Node) (bool, error) {
	load, held := map[int32]int{}, kadm.TopicsSet{}
	m.Topics.EachPartition(func(p kadm.PartitionDetail) {
		for _, id := range p.Replicas {
			load[id]++
		}
		if slices.Contains(p.Replicas, n.ID) {
			held.Add(p.Topic, p.Partition)
		}
	})
	if len(held) == 0 {
		return true, nil
	}
	moving, err := kadm.NewClient(f.Admin.Client).ListPartitionReassignments(ctx, held)
	if err != nil {
		return false, fmt.Errorf("list reassignments: %w", err)
	}
	for _, p := range held.IntoList() {
		for _, index := range p.Partitions {
			if _, under := moving[p.Topic][index]; under {
				continue
			}
			replicas := slices.Clone(m.Topics[p.Topic].Partitions[index].Replicas)
			successor, found := successorOf(n, replicas, m.Brokers, load)
			if !found {
				continue // until somebody is there
			}
			load[successor]++
			replicas[slices.Index(replicas, n.ID)] = successor
			if err := f.assign(ctx, p.Topic, index, replicas); err != nil {
				return false, err
			}
		}
	}
	return false, nil
}

// successorOf is who takes a replica: a broker of the same zone before one of a zone
// that has none, that before any other, and among those the one with the fewest.
func successorOf(n *process.Node, replicas []int32, brokers kadm.BrokerDetails, load map[int32]int) (int32, bool) {
	zone := func(b kadm.BrokerDetail) string {
		if b.Rack == nil {
			return ""
		}
		return *b.Rack
	}
	rank := func(b kadm.BrokerDetail) int {
		if zone(b) == n.Zone {
			return 0
		}
		if slices.ContainsFunc(brokers, func(other kadm.BrokerDetail) bool {
			return zone(other) == zone(b) && slices.Contains(replicas, other.NodeID)
		}) {
			return 2
		}
		return 1
	}
	var others kadm.BrokerDetails
	for _, b := range brokers {
		if !slices.Contains(replicas, b.NodeID) {
			others = append(others, b)
		}
	}
	if len(others) == 0 {
		return 0, false
	}
	return slices.MinFunc(others, func(a, b kadm.BrokerDetail) int {
		return cmp.Or(rank(a)-rank(b), load[a.NodeID]-load[b.NodeID], int(a.NodeID-b.NodeID))
	}).NodeID, true
}
