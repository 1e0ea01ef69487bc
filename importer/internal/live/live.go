// Package live reads a running cluster with read-only requests, and fetches records only for a trace.
package live

import (
	"context"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/kafka/survey"
)

// Reading is what a running cluster has reported.
type Reading struct {
	// The rates are those between the snapshots. Everything else comes from after. Both are empty without a live cluster.
	Before, After *survey.Snapshot
	// A topic, broker or group whose properties could not be read is missing. Brokers are keyed by id.
	Topics, Brokers, Groups map[string]survey.Config
	Voters                  []int32
	Software                Software
	Quotas                  kadm.DescribedClientQuotas
	QuotasRead              bool
}

// Read completes two snapshots of a cluster with its configuration. What the cluster does
// not return before ctx ends is named in the scenario's comments.
func Read(ctx context.Context, client *kgo.Client, before, after *survey.Snapshot) Reading {
	c := Reading{Before: before, After: after}
	var brokers, groups []string
	var reachable []int32
	for _, b := range after.Metadata.Brokers {
		if after.Unreachable[b.NodeID] == nil {
			brokers, reachable = append(brokers, strconv.Itoa(int(b.NodeID))), append(reachable, b.NodeID)
		}
	}
	for name, g := range after.Groups {
		if g.Type() == survey.TypeConsumer || g.Type() == survey.TypeShare { // a classic group has no properties
			groups = append(groups, name)
		}
	}
	configsOf := func(kind kmsg.ConfigResourceType, names []string) (configs map[string]survey.Config) {
		withHalfTheTime(ctx, func(ctx context.Context) { configs, _ = survey.Configs(ctx, client, kind, names) })
		return configs
	}
	withHalfTheTime(ctx, func(ctx context.Context) { c.Software = ReadSoftware(ctx, client, reachable) })
	c.Topics = configsOf(kmsg.ConfigResourceTypeTopic, after.Metadata.Topics.Names())
	c.Brokers = configsOf(kmsg.ConfigResourceTypeBroker, brokers)
	c.Groups = configsOf(kmsg.ConfigResourceTypeGroupConfig, groups)
	withHalfTheTime(ctx, func(ctx context.Context) {
		quotas, err := kadm.NewClient(client).DescribeClientQuotas(ctx, false, nil)
		c.Quotas, c.QuotasRead = quotas, err == nil
	})
	withHalfTheTime(ctx, func(ctx context.Context) { c.Voters = survey.Voters(ctx, client) }) // last: without an active controller it waits
	return c
}

// withHalfTheTime keeps a request that hangs from using up the time of those after it.
func withHalfTheTime(ctx context.Context, read func(context.Context)) {
	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
	}
	read(ctx)
}
