package main

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/loopback"
	"github.com/windtunnel/windtunnel/internal/wait"
	"github.com/windtunnel/windtunnel/scenarios/internal/real/kafkajvm"
	"github.com/windtunnel/windtunnel/scenarios/internal/real/proxy"
)

const (
	// awaitMax bounds every wait for a JVM, and awaitStep is the pause between two attempts.
	awaitMax  = 3 * time.Minute
	awaitStep = 200 * time.Millisecond
)

// cluster is one node of Apache Kafka that is both broker and controller.
type cluster struct {
	local  string // the address for clients in its region
	remote string // the address for clients in the other region, behind a proxy that adds the latency
	node   *jvm
	admin  *kadm.Client

	network *proxy.Network
	ports   []*loopback.Port
}

// start returns when the broker serves requests. The names of the cluster's files begin with path. Call close even if start fails.
func (c *cluster) start(ctx context.Context, kafka *kafkajvm.Installation, path string, latency time.Duration) (err error) {
	config := path + ".properties"
	properties, err := c.openListeners(latency)
	if err != nil {
		return err
	}
	properties["log.dirs"] = path
	if err := writeProperties(config, properties); err != nil {
		return err
	}
	clusterID := base64.RawURLEncoding.EncodeToString([]byte(rand.Text()[:16]))
	if err := kafka.Format(ctx, clusterID, []string{config}); err != nil {
		return err
	}
	if c.node, err = startJVM(kafka.Node(config, false), path+".log", func(string) {}); err != nil {
		return err
	}
	if c.admin, err = kadm.NewOptClient(kgo.SeedBrokers(c.local)); err != nil {
		return err
	}
	return await(ctx, "start a broker", func() error {
		brokers, err := c.admin.ListBrokers(ctx)
		if err == nil && len(brokers) == 0 {
			return errors.New("the broker is still fenced")
		}
		return err
	})
}

// openListeners reserves the node's ports, opens its proxy, and returns the properties of a node that uses them.
func (c *cluster) openListeners(latency time.Duration) (properties map[string]string, err error) {
	var backend, controller string
	for _, address := range []*string{&c.local, &backend, &controller} {
		port, err := loopback.Reserve()
		if err != nil {
			return nil, err
		}
		c.ports = append(c.ports, port)
		*address = port.Addr.String()
	}
	// Both ends of every connection count as one party, so one direction delays all requests and all responses.
	const party = "link"
	c.network = proxy.New(1, func(string) string { return party })
	c.network.Impair([]proxy.Direction{{From: party, To: party}}, &proxy.Impairment{Latency: latency})
	if c.remote, err = c.network.Serve(party, backend); err != nil {
		return nil, err
	}
	return map[string]string{
		"node.id":                          "1",
		"process.roles":                    "broker,controller",
		"controller.quorum.voters":         "1@" + controller,
		"controller.listener.names":        "CONTROLLER",
		"inter.broker.listener.name":       "LOCAL",
		"listeners":                        fmt.Sprintf("LOCAL://%s,REMOTE://%s,CONTROLLER://%s", c.local, backend, controller),
		"advertised.listeners":             fmt.Sprintf("LOCAL://%s,REMOTE://%s,CONTROLLER://%s", c.local, c.remote, controller),
		"listener.security.protocol.map":   "LOCAL:PLAINTEXT,REMOTE:PLAINTEXT,CONTROLLER:PLAINTEXT",
		"auto.create.topics.enable":        "false",
		"offsets.topic.replication.factor": "1",
		"offsets.topic.num.partitions":     "1",
		"log.cleaner.dedupe.buffer.size":   "4194304", // the default takes 128 MiB of the heap
	}, nil
}

// createTopicAndGroup commits offset 0 for the group, because MirrorMaker looks for groups at its start and then only every 10 minutes.
func (c *cluster) createTopicAndGroup(ctx context.Context, partitions int32) error {
	if _, err := c.admin.CreateTopic(ctx, partitions, 1, nil, topic); err != nil {
		return fmt.Errorf("create the topic: %w", err)
	}
	var start kadm.Offsets
	for partition := range partitions {
		start.AddOffset(topic, partition, 0, -1)
	}
	return await(ctx, "create the group", func() error { return c.admin.CommitAllOffsets(ctx, group, start) })
}

func (c *cluster) close() {
	if c.admin != nil {
		c.admin.Close()
	}
	if c.node != nil {
		c.node.kill()
	}
	if c.network != nil {
		c.network.Close()
	}
	for _, port := range c.ports {
		port.Release()
	}
}

// await repeats an attempt until it succeeds.
func await(ctx context.Context, goal string, attempt func() error) error {
	deadline := time.Now().Add(awaitMax)
	for {
		err := attempt()
		if err == nil {
			return nil
		}
		if time.Now().After(deadline) || !wait.Sleep(ctx, awaitStep) {
			return fmt.Errorf("%s: %w", goal, err)
		}
	}
}
