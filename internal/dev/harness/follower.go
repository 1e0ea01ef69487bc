package harness

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
	"github.com/windtunnel/windtunnel/internal/system/loopback"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// StartFollower adds broker 2 to the cluster. It is no controller, and ignores the option TLS. If the first broker has a listener
// REMOTE, the follower has one without a proxy, so that inter.broker.listener.name can lead its fetches over the first broker's link.
func (b *Broker) StartFollower(ctx context.Context, kafka *kafkajvm.Installation, path string, o BrokerOptions) (*Broker, error) {
	port, err := loopback.Reserve()
	if err != nil {
		return nil, err
	}
	follower := &Broker{Plain: port.Addr.String(), clusterID: b.clusterID, ports: []*loopback.Port{port}}
	properties := map[string]string{
		"node.id":                        "2",
		"process.roles":                  "broker",
		"log.dirs":                       path,
		"controller.quorum.voters":       b.voters,
		"controller.listener.names":      "CONTROLLER",
		"listeners":                      "PLAINTEXT://" + follower.Plain,
		"listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
	}
	if b.Remote != "" {
		remote, err := loopback.Reserve()
		if err != nil {
			follower.Close()
			return nil, err
		}
		follower.ports = append(follower.ports, remote)
		properties["listeners"] += ",REMOTE://" + remote.Addr.String()
		properties["listener.security.protocol.map"] += ",REMOTE:PLAINTEXT"
	}
	if err := follower.launch(ctx, kafka, path, properties, o); err != nil {
		follower.Close()
		return nil, err
	}
	return follower, nil
}

// CreateFollowedTopic creates a topic whose partitions this broker leads, and the broker of StartFollower copies.
func (b *Broker) CreateFollowedTopic(
	ctx context.Context, name string, partitions int, configs ...kmsg.CreateTopicsRequestTopicConfig,
) error {
	topic := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: -1, ReplicationFactor: -1, Configs: configs}
	for partition := range int32(partitions) {
		replicas := kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: partition, Replicas: []int32{1, 2}}
		topic.ReplicaAssignment = append(topic.ReplicaAssignment, replicas)
	}
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = []kmsg.CreateTopicsRequestTopic{topic}
	response, err := request.RequestWith(ctx, b.client)
	if err == nil {
		err = kerr.ErrorForCode(response.Topics[0].ErrorCode)
	}
	if err != nil {
		return fmt.Errorf("create the topic %s: %w", name, err)
	}
	return b.awaitTopic(ctx, name, partitions)
}

// AwaitISR waits until the ISR of every partition has so many replicas.
func (b *Broker) AwaitISR(ctx context.Context, topic string, replicas int) error {
	const rebuildMax, pollEvery = 10 * time.Minute, 500 * time.Millisecond
	ctx, cancel := context.WithTimeout(ctx, rebuildMax)
	defer cancel()
	for wait.Sleep(ctx, pollEvery) {
		topics, err := b.Admin.ListTopics(ctx, topic)
		isReached := err == nil && len(topics[topic].Partitions) > 0
		for _, p := range topics[topic].Partitions {
			isReached = isReached && len(p.ISR) == replicas
		}
		if isReached {
			return nil
		}
	}
	return fmt.Errorf("wait for an ISR of %d: %w", replicas, ctx.Err())
}
