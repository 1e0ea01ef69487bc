// Package realadmin sends the driver's own requests to the cluster of a real run: it creates the topics, watches leaders,
// replicas and offsets, and waits for the cluster to come to rest. It injects no fault.
package realadmin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/check/logread"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/system/wait"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// The client ids of the driver. No quota and no fault of the network applies to them.
const (
	ClientID    = "admin"
	FinalReadID = "auditor"
	ObserverID  = "witness"
)

// OwnClients lists them.
func OwnClients() []string { return []string{ClientID, FinalReadID, ObserverID} }

// Admin is a client of a scenario's cluster.
type Admin struct {
	// Client is nil in an admin from Observing, which only reads metadata and offsets.
	Client   *kgo.Client
	Requests logread.Client
	// IsClusterShared keeps the watchers from reading the metadata of topics that are not the scenario's.
	IsClusterShared bool
	scenario        *plan.Cluster
}

// New returns an admin that uses a client.
func New(s *plan.Cluster, client *kgo.Client) *Admin {
	return &Admin{Client: client, Requests: client, scenario: s}
}

// Observing returns an admin for a cluster that is prepared in another way, and whose workload has no consumers.
func Observing(s *plan.Cluster, client logread.Client) *Admin {
	return &Admin{Requests: client, scenario: s}
}

const (
	// untilLimit bounds how long a partition may take to move, a leader to change and a broker to come or go.
	untilLimit = 3 * time.Minute
	// lookEvery is how often an operator's tool looks at what it waits for.
	lookEvery = 200 * time.Millisecond
)

// partition is the checkers' name for a partition. Its topic is -1 if it is none of the scenario's.
func (a *Admin) partition(topic string, index int32) lin.Partition {
	return lin.Partition{Topic: int32(a.scenario.TopicIndex(topic)), Index: index}
}

// AwaitInSync waits until every replica of every topic is in sync, but for those on brokers that stay down.
func (a *Admin) AwaitInSync(ctx context.Context, limit time.Duration, down ...int32) error {
	ctx, cancel := wait.WithTimeout(ctx, limit)
	defer cancel()
	for {
		m, err := a.Metadata(ctx)
		if err == nil && inSync(m, down) {
			return nil
		}
		if !wait.Sleep(ctx, 200*time.Millisecond) {
			return fmt.Errorf("not every replica was in sync within %v", limit)
		}
	}
}

func inSync(m *kmsg.MetadataResponse, down []int32) bool {
	for _, t := range m.Topics {
		for _, p := range t.Partitions {
			missing := func(id int32) bool { return !slices.Contains(p.ISR, id) && !slices.Contains(down, id) }
			if p.ErrorCode != 0 || slices.ContainsFunc(p.Replicas, missing) {
				return false
			}
		}
	}
	return true
}

// Metadata describes the scenario's topics.
func (a *Admin) Metadata(ctx context.Context) (*kmsg.MetadataResponse, error) {
	ctx, cancel := wait.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	return a.metadataRequest().RequestWith(ctx, a.Requests)
}

// creationTime is how long a topic that the user's program creates may take to be there.
const creationTime = 10 * time.Second

// Describe returns metadata that has a topic. The user's program may be about to create it.
func (a *Admin) Describe(ctx context.Context, topic string) (*kmsg.MetadataResponse, error) {
	if a.scenario.Topic(topic) != nil {
		return a.Metadata(ctx)
	}
	ctx, cancel := wait.WithTimeout(ctx, creationTime)
	defer cancel()
	req := kmsg.NewPtrMetadataRequest()
	req.Topics = []kmsg.MetadataRequestTopic{{Topic: &topic}}
	for {
		m, err := req.RequestWith(ctx, a.Requests)
		if err == nil && len(m.Topics) == 1 && m.Topics[0].ErrorCode == 0 {
			return m, nil
		}
		if !wait.Sleep(ctx, lookEvery) {
			return nil, errors.New("the scenario does not list the topic, and the program has not created it")
		}
	}
}

// metadataRequest asks for the scenario's topics.
func (a *Admin) metadataRequest() *kmsg.MetadataRequest {
	req := kmsg.NewPtrMetadataRequest()
	for i := range a.scenario.Topics {
		t := kmsg.NewMetadataRequestTopic()
		t.Topic = kmsg.StringPtr(a.scenario.Topics[i].Name)
		req.Topics = append(req.Topics, t)
	}
	return req
}

// watchRequest asks for the topics whose leaders and replicas count.
func (a *Admin) watchRequest() *kmsg.MetadataRequest {
	if !a.IsClusterShared {
		return kmsg.NewPtrMetadataRequest()
	}
	req := a.metadataRequest()
	req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: new(offsetsTopic)})
	return req
}

// Until asks the cluster again and again, until what was told to it has come true.
// An error is what has not, and of the last question.
func (a *Admin) Until(ctx context.Context, what string, holds func(ctx context.Context, m *kadm.Metadata) (bool, error)) error {
	ctx, cancel := wait.WithTimeout(ctx, untilLimit)
	defer cancel()
	var last error
	for {
		m, err := kadm.NewClient(a.Client).Metadata(ctx)
		if err == nil {
			var done bool
			if done, err = holds(ctx, &m); done {
				return nil
			}
		}
		if err != nil && ctx.Err() == nil {
			last = err
		}
		if !wait.Sleep(ctx, lookEvery) {
			return errors.Join(fmt.Errorf("%s: not within %v", what, untilLimit), last)
		}
	}
}

// Coordinator asks until there is one: the first who asks for any has the cluster create its log.
func (a *Admin) Coordinator(ctx context.Context, group string) (id int32, err error) {
	req := kmsg.NewPtrFindCoordinatorRequest()
	req.CoordinatorKeys = []string{group}
	err = a.Until(ctx, "find the coordinator of "+group, func(ctx context.Context, _ *kadm.Metadata) (bool, error) {
		resp, err := req.RequestWith(ctx, a.Requests)
		if err != nil || len(resp.Coordinators) == 0 {
			return false, err
		}
		id = resp.Coordinators[0].NodeID
		return id >= 0, kerr.ErrorForCode(resp.Coordinators[0].ErrorCode)
	})
	return id, err
}
