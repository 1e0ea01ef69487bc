package realfault

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/internal/run/real/timeline"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// alterQuota changes what the clients of a client.id may ask for.
func (f *Injector) alterQuota(e *plan.Event) timeline.Action {
	return func(ctx context.Context) (string, func() error, error) {
		return e.Change(), nil, f.Admin.SetQuota(ctx, new(spec.As[spec.AlterQuota](e.Action).Quota))
	}
}

// throttle bounds what brokers send and get for a partition that moves, until lift is
// called, as kafka-reassign-partitions does it (KIP-73).
func (f *Outside) throttle(ctx context.Context, topic string, index int32, to []int32,
	bytesPerSecond int64) (lift func(context.Context) error, err error) {
	admin := kadm.NewClient(f.Admin.Client)
	m, err := admin.Metadata(ctx, topic)
	if err != nil {
		return nil, fmt.Errorf("find the replicas of %s/%d: %w", topic, index, err)
	}
	from := m.Topics[topic].Partitions[index].Replicas
	added := slices.DeleteFunc(slices.Clone(to), func(id int32) bool { return slices.Contains(from, id) })
	replicas := func(ids []int32) string {
		var out []string
		for _, id := range ids {
			out = append(out, fmt.Sprintf("%d:%d", index, id))
		}
		return strings.Join(out, ",")
	}
	rate := strconv.FormatInt(bytesPerSecond, 10)
	apply := func(ctx context.Context, op kadm.IncrementalOp) error {
		alter := func(name, value string) kadm.AlterConfig {
			return kadm.AlterConfig{Op: op, Name: name, Value: &value}
		}
		changed, err := admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{
			alter("leader.replication.throttled.replicas", replicas(from)), alter("follower.replication.throttled.replicas", replicas(added)),
		}, topic)
		if err == nil {
			var brokers kadm.AlterConfigsResponses
			brokers, err = admin.AlterBrokerConfigs(ctx, []kadm.AlterConfig{
				alter("leader.replication.throttled.rate", rate), alter("follower.replication.throttled.rate", rate),
			}, append(slices.Clone(from), added...)...)
			changed = append(changed, brokers...)
		}
		for _, r := range changed {
			if err == nil {
				err = r.Err
			}
		}
		if err != nil {
			return fmt.Errorf("throttle the move of %s/%d: %w", topic, index, err)
		}
		return nil
	}
	return func(ctx context.Context) error { return apply(ctx, kadm.DeleteConfig) }, apply(ctx, kadm.SetConfig)
}
