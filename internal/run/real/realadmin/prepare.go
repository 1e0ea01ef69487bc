package realadmin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// topicsTime is how long the cluster may take to create the topics.
const topicsTime = 60 * time.Second

// Prepare waits for the brokers and makes the topics.
func (a *Admin) Prepare(ctx context.Context, c *process.Cluster) error {
	ctx, cancel := context.WithTimeout(ctx, c.ReadyTime())
	defer cancel()
	want := len(c.Brokers())
	for have := 0; have < want; {
		for _, n := range c.Members() {
			if !n.Running() {
				return fmt.Errorf("%s has exited", n.Name)
			}
		}
		m, err := a.Metadata(ctx)
		if err == nil {
			have = len(m.Brokers)
		}
		if have < want && !wait.Sleep(ctx, 200*time.Millisecond) {
			return fmt.Errorf("%d of %d brokers were ready within %v", have, want, c.ReadyTime())
		}
	}
	var brokers []plan.Node
	for _, n := range c.Brokers() {
		brokers = append(brokers, n.Node)
	}
	return a.CreateTopics(ctx, brokers)
}

// CreateTopics creates the scenario's topics, quotas and groups, and returns when the brokers serve them.
func (a *Admin) CreateTopics(ctx context.Context, brokers []plan.Node) error {
	req := kmsg.NewPtrCreateTopicsRequest()
	req.TimeoutMillis = int32(topicsTime / time.Millisecond)
	topics := slices.Clone(a.scenario.Topics)
	if t := a.scenario.OffsetsTopic(); t != nil {
		topics = append(topics, *t)
	}
	for i := range topics {
		t := &topics[i]
		topic := kmsg.NewCreateTopicsRequestTopic()
		topic.Topic, topic.NumPartitions, topic.ReplicationFactor = t.Name, int32(t.Partitions), int16(t.ReplicationFactor)
		for _, kv := range t.Config {
			c := kmsg.NewCreateTopicsRequestTopicConfig()
			c.Name, c.Value = kv.Name, kmsg.StringPtr(kv.Value)
			topic.Configs = append(topic.Configs, c)
		}
		placeReplicas(&topic, t)
		req.Topics = append(req.Topics, topic)
	}
	// An interruption waits for the response. Otherwise the topics could appear after their deletion.
	creating, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*topicsTime)
	defer cancel()
	resp, err := req.RequestWith(creating, a.Client)
	if err != nil {
		return fmt.Errorf("create the topics: %w", err)
	}
	for _, t := range resp.Topics {
		if err := kerr.ErrorForCode(t.ErrorCode); err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
			return fmt.Errorf("create topic %s: %w", t.Topic, err)
		}
	}
	quotas := a.scenario.StartingQuotas(OwnClients()...)
	for i := range quotas {
		if err := a.SetQuota(ctx, &quotas[i]); err != nil {
			return err
		}
	}
	for i := range a.scenario.Groups {
		if err := a.SetConfig(ctx, kmsg.ConfigResourceTypeGroupConfig, a.scenario.Groups[i].Name, a.scenario.Groups[i].Config); err != nil {
			return err
		}
	}
	if err := a.awaitTopics(ctx, brokers); err != nil {
		return err
	}
	if err := a.commitStarts(ctx); err != nil {
		return err
	}
	return a.AwaitInSync(ctx, topicsTime)
}

// commitStarts gives each group that has run before an offset in each of its partitions, which are still empty.
func (a *Admin) commitStarts(ctx context.Context) error {
	for _, c := range a.scenario.Workload.Consumers {
		if !c.Committed || c.Share {
			continue
		}
		var starts kadm.Offsets
		for _, topic := range c.Topics {
			for index := range int32(a.scenario.Topic(topic).Partitions) {
				starts.AddOffset(topic, index, 0, -1)
			}
		}
		err := a.Until(ctx, "the first commit of "+c.Group, func(ctx context.Context, _ *kadm.Metadata) (bool, error) {
			err := kadm.NewClient(a.Client).CommitAllOffsets(ctx, c.Group, starts)
			return err == nil, err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// awaitTopics returns when every broker knows the scenario's topics, since the first event may ask any broker for a leader.
func (a *Admin) awaitTopics(ctx context.Context, brokers []plan.Node) error {
	unknown := func(t kmsg.MetadataResponseTopic) bool { return t.ErrorCode != 0 }
	for len(brokers) > 0 {
		m, err := a.metadataRequest().RequestWith(ctx, a.Client.Broker(int(brokers[0].ID)))
		if err == nil && !slices.ContainsFunc(m.Topics, unknown) {
			brokers = brokers[1:]
		} else if !wait.Sleep(ctx, lookEvery) {
			return fmt.Errorf("%s has not learned of the topics in time", brokers[0].Name)
		}
	}
	return nil
}

// TopicIDs returns the indexes of the scenario's topics by their ids.
func (a *Admin) TopicIDs(ctx context.Context) (map[[16]byte]int32, error) {
	m, err := a.Metadata(ctx)
	if err != nil {
		return nil, fmt.Errorf("fetch the topic ids: %w", err)
	}
	ids := map[[16]byte]int32{}
	for _, t := range m.Topics {
		ids[t.TopicID] = int32(a.scenario.TopicIndex(*t.Topic))
	}
	return ids, nil
}

// placeReplicas puts a topic's explicit replicas into the request that creates it.
func placeReplicas(request *kmsg.CreateTopicsRequestTopic, t *spec.Topic) {
	for p, replicas := range t.Replicas {
		a := kmsg.NewCreateTopicsRequestTopicReplicaAssignment()
		a.Partition, a.Replicas = int32(p), replicas
		request.ReplicaAssignment, request.NumPartitions, request.ReplicationFactor = append(request.ReplicaAssignment, a), -1, -1
	}
}

// configLimit bounds a change of properties.
const configLimit = time.Minute

// SetConfig changes properties of a topic or a group.
func (a *Admin) SetConfig(ctx context.Context, kind kmsg.ConfigResourceType, name string, config []spec.KV) error {
	ctx, cancel := context.WithTimeout(ctx, configLimit)
	defer cancel()
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	r := kmsg.NewIncrementalAlterConfigsRequestResource()
	r.ResourceType, r.ResourceName = kind, name
	what := name
	for _, kv := range config {
		c := kmsg.NewIncrementalAlterConfigsRequestResourceConfig()
		c.Name, c.Op, c.Value = kv.Name, kmsg.IncrementalAlterConfigOpSet, kmsg.StringPtr(kv.Value)
		r.Configs = append(r.Configs, c)
		what += " " + kv.Name + "=" + kv.Value
	}
	req.Resources = append(req.Resources, r)
	resp, err := req.RequestWith(ctx, a.Client)
	if err != nil {
		return fmt.Errorf("change %s: %w", what, err)
	}
	for _, r := range resp.Resources {
		if err := kerr.ErrorForCode(r.ErrorCode); err != nil {
			return fmt.Errorf("change %s: %w", what, err)
		}
	}
	return nil
}

// SetQuota sets the quotas of a client id.
func (a *Admin) SetQuota(ctx context.Context, q *spec.Quota) error {
	entity := kadm.ClientQuotaEntityComponent{Type: "client-id"}
	if q.Client != spec.QuotaDefault {
		entity.Name = &q.Client
	}
	entry := kadm.AlterClientQuotaEntry{Entity: kadm.ClientQuotaEntity{entity}}
	for _, limit := range q.Limits() {
		entry.Ops = append(entry.Ops, kadm.AlterClientQuotaOp{Key: limit.Name, Value: float64(limit.Value), Remove: limit.Value == 0})
	}
	altered, err := kadm.NewClient(a.Client).AlterClientQuotas(ctx, []kadm.AlterClientQuotaEntry{entry})
	for _, result := range altered {
		if err == nil {
			err = result.Err
		}
	}
	if err != nil {
		return fmt.Errorf("set the quotas of %s: %w", q, err)
	}
	return nil
}
