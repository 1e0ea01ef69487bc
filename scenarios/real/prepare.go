package real

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// prepare waits for the brokers and makes the topics.
func (f *faults) prepare(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, f.cluster.readyTime())
	defer cancel()
	want := len(f.cluster.brokers())
	for have := 0; have < want; {
		for _, n := range f.cluster.members() {
			if !n.running() {
				return fmt.Errorf("%s has exited", n.Name)
			}
		}
		m, err := f.metadata(ctx)
		if err == nil {
			have = len(m.Brokers)
		}
		if have < want && !sleep(ctx, 200*time.Millisecond) {
			return fmt.Errorf("%d of %d brokers were ready within %v", have, want, f.cluster.readyTime())
		}
	}
	req := kmsg.NewPtrCreateTopicsRequest()
	req.TimeoutMillis = int32(readyTime / time.Millisecond)
	for i := range f.scenario.Topics {
		t := &f.scenario.Topics[i]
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
	resp, err := req.RequestWith(ctx, f.admin)
	if err != nil {
		return fmt.Errorf("create the topics: %w", err)
	}
	for _, t := range resp.Topics {
		if err := kerr.ErrorForCode(t.ErrorCode); err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
			return fmt.Errorf("create topic %s: %w", t.Topic, err)
		}
	}
	quotas := f.scenario.StartingQuotas("admin", "auditor", "witness")
	for i := range quotas {
		if err := f.setQuota(ctx, &quotas[i]); err != nil {
			return err
		}
	}
	for i := range f.scenario.Groups {
		if err := f.setConfig(ctx, kmsg.ConfigResourceTypeGroupConfig, f.scenario.Groups[i].Name, f.scenario.Groups[i].Config); err != nil {
			return err
		}
	}
	if err := f.awaitInSync(ctx, readyTime); err != nil {
		return err
	}
	return f.identify(ctx)
}

// identify has the clients' recorder know topics and brokers by what requests call them.
func (f *faults) identify(ctx context.Context) error {
	m, err := f.metadata(ctx)
	if err != nil {
		return fmt.Errorf("fetch the topic ids: %w", err)
	}
	f.workload.ids, f.workload.brokers = map[[16]byte]int32{}, map[string]int32{}
	for _, t := range m.Topics {
		f.workload.ids[t.TopicID] = f.workload.topic(*t.Topic)
	}
	for _, n := range f.cluster.nodes {
		f.workload.brokers[n.address] = n.ID
	}
	return nil
}

// awaitInSync waits until every replica of every topic is in sync.
func (f *faults) awaitInSync(ctx context.Context, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for {
		m, err := f.metadata(ctx)
		if err == nil && inSync(m) {
			return nil
		}
		if !sleep(ctx, 200*time.Millisecond) {
			return fmt.Errorf("not every replica was in sync within %v", limit)
		}
	}
}

func inSync(m *kmsg.MetadataResponse) bool {
	for _, t := range m.Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode != 0 || len(p.ISR) != len(p.Replicas) {
				return false
			}
		}
	}
	return true
}

func (f *faults) metadata(ctx context.Context) (*kmsg.MetadataResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	return f.metadataRequest().RequestWith(ctx, f.admin)
}

// metadataRequest asks for the scenario's topics.
func (f *faults) metadataRequest() *kmsg.MetadataRequest {
	req := kmsg.NewPtrMetadataRequest()
	for i := range f.scenario.Topics {
		t := kmsg.NewMetadataRequestTopic()
		t.Topic = kmsg.StringPtr(f.scenario.Topics[i].Name)
		req.Topics = append(req.Topics, t)
	}
	return req
}
