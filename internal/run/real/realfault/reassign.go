package realfault

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/internal/run/real/timeline"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// orders counts the reassignments of each partition: a newer one takes the place
// of what an older one was to reach.
type orders map[string]int

// order takes a partition's turn and returns what tells whether another has come.
func (f *Outside) order(partition string) (superseded func() bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.orders == nil {
		f.orders = orders{}
	}
	f.orders[partition]++
	mine := f.orders[partition]
	return func() bool {
		f.mu.Lock()
		defer f.mu.Unlock()
		return f.orders[partition] != mine
	}
}

// nodeIDs are the ids of named nodes, in the order of the names.
func (f *Outside) nodeIDs(t *spec.Target) (ids []int32, err error) {
	for _, name := range t.Nodes {
		nodes := f.matching(func(n plan.Node) bool { return n.Name == name })
		if len(nodes) == 0 {
			return nil, fmt.Errorf("%s is not in the cluster at that time", name)
		}
		ids = append(ids, nodes[0].ID)
	}
	return ids, nil
}

// reassign moves a partition to other replicas, or cancels that, and waits until
// it has come to pass.
func (f *Outside) reassign(e *plan.Event) timeline.Action {
	return func(ctx context.Context) (string, func() error, error) {
		to, err := f.nodeIDs(e.To())
		if err != nil {
			return "", nil, err
		}
		topic, index, _ := spec.ParsePartition(e.Partition())
		lift := func(context.Context) error { return nil }
		keys := spec.As[spec.Reassign](e.Action)
		if keys.Throttle > 0 {
			if lift, err = f.throttle(ctx, topic, index, to, int64(keys.Throttle)); err != nil {
				return "", nil, err
			}
		}
		if err := f.assign(ctx, topic, index, to); err != nil && !(to == nil && errors.Is(err, kerr.NoReassignmentInProgress)) {
			return "", nil, err
		}
		superseded := f.order(e.Partition())
		target := e.Partition() + " to " + strings.Join(e.To().Nodes, ",")
		if to == nil {
			return e.Partition() + " back", nil, nil
		}
		err = f.Admin.Until(ctx, "reassign "+target, func(_ context.Context, m *kadm.Metadata) (bool, error) {
			p := m.Topics[topic].Partitions[index]
			return superseded() || slices.Equal(p.Replicas, to), nil
		})
		return target, nil, errors.Join(err, lift(ctx))
	}
}

// assign asks for the replicas of a partition; nil cancels.
func (f *Outside) assign(ctx context.Context, topic string, index int32, to []int32) error {
	var req kadm.AlterPartitionAssignmentsReq
	req.Assign(topic, index, to)
	resp, err := kadm.NewClient(f.Admin.Client).AlterPartitionAssignments(ctx, req)
	if err == nil {
		err = resp.Error()
	}
	if err != nil {
		return fmt.Errorf("reassign %s/%d to %v: %w", topic, index, to, err)
	}
	return nil
}

// moveLeader lets one of a partition's replicas lead: it is made the preferred one,
// and that is elected.
func (f *Outside) moveLeader(e *plan.Event) timeline.Action {
	return func(ctx context.Context) (string, func() error, error) {
		topic, index, _ := spec.ParsePartition(e.Partition())
		nodes, err := f.Resolve(ctx, e.To())
		if err != nil {
			return "", nil, err
		}
		leader, superseded, asked := nodes[0].ID, func() bool { return false }, false
		target := e.Partition() + " to " + nodes[0].Name
		return target, nil, f.Admin.Until(ctx, "move_leader "+target, func(ctx context.Context, m *kadm.Metadata) (bool, error) {
			p := m.Topics[topic].Partitions[index]
			switch {
			case superseded() || p.Leader == leader && asked:
				return true, nil
			case asked:
				_, err := kadm.NewClient(f.Admin.Client).ElectLeaders(ctx, kadm.ElectPreferredReplica, kadm.TopicsSet{topic: {index: {}}})
				return false, err
			case !slices.Contains(p.Replicas, leader):
				return false, fmt.Errorf("%s is not a replica of %s", nodes[0].Name, e.Partition())
			}
			order := append([]int32{leader}, slices.DeleteFunc(slices.Clone(p.Replicas), func(id int32) bool { return id == leader })...)
			if err := f.assign(ctx, topic, index, order); err != nil {
				return false, err
			}
			asked, superseded = true, f.order(e.Partition())
			return false, nil
		})
	}
}
