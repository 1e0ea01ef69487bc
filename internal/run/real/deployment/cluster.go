// Package deployment rehearses a scenario's timeline on a cluster that exists. It reads the cluster, refuses what would hurt its other
// users, runs the user's commands, watches for their effect, and heals the cluster afterwards. It sends no load and decides no verdict.
package deployment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Cluster is the nodes of a deployment.
type Cluster struct {
	ID string `json:"id"`
	// Nodes lists the brokers by id, and then the dedicated controllers by id.
	Nodes []Node `json:"nodes"`
	// Seeds are the addresses that the user has given.
	Seeds []string `json:"seeds"`
}

// Node is one process of a deployment.
type Node struct {
	ID           int32  `json:"id"`
	Host         string `json:"host"` // empty for a controller whose address the cluster does not report
	Port         int32  `json:"port"`
	Rack         string `json:"rack"`
	IsBroker     bool   `json:"is_broker"`
	IsController bool   `json:"is_controller"`
}

func (n Node) address() string { return net.JoinHostPort(n.Host, strconv.Itoa(int(n.Port))) }

// roles is the node's process.roles.
func (n Node) roles() string {
	switch {
	case n.IsBroker && n.IsController:
		return "broker,controller"
	case n.IsBroker:
		return "broker"
	}
	return "controller"
}

func (n Node) String() string {
	if n.Host == "" {
		return fmt.Sprintf("node %d", n.ID)
	}
	return fmt.Sprintf("node %d (%s)", n.ID, n.address())
}

func listNodes(nodes []Node) string {
	var names []string
	for _, n := range nodes {
		names = append(names, n.String())
	}
	return strings.Join(names, ", ")
}

// readCluster reads the nodes. The cluster has no controllers if it uses ZooKeeper, or does not describe its quorum.
func readCluster(ctx context.Context, client kmsg.Requestor) (*Cluster, error) {
	m, err := brokersRequest().RequestWith(ctx, client)
	if err != nil {
		return nil, fmt.Errorf("read the brokers: %w", err)
	}
	if m.ClusterID == nil || *m.ClusterID == "" {
		return nil, errors.New("the cluster reports no id, so simrun cannot tell it from another cluster")
	}
	c := &Cluster{ID: *m.ClusterID}
	for _, b := range m.Brokers {
		c.Nodes = append(c.Nodes, Node{ID: b.NodeID, Host: b.Host, Port: b.Port, Rack: *cmp.Or(b.Rack, new("")), IsBroker: true})
	}
	slices.SortFunc(c.Nodes, func(a, b Node) int { return cmp.Compare(a.ID, b.ID) })
	if q, err := describeQuorum(ctx, client); err == nil {
		c.addVoters(q)
	}
	return c, nil
}

// brokersRequest asks for the brokers, and for no topic.
func brokersRequest() *kmsg.MetadataRequest {
	req := kmsg.NewPtrMetadataRequest()
	req.Topics = []kmsg.MetadataRequestTopic{}
	return req
}

func (c *Cluster) addVoters(q *quorum) {
	for _, voter := range q.CurrentVoters {
		if i := slices.IndexFunc(c.Nodes, func(n Node) bool { return n.ID == voter.ReplicaID }); i >= 0 {
			c.Nodes[i].IsController = true
			continue
		}
		node := Node{ID: voter.ReplicaID, IsController: true}
		for _, known := range q.nodes {
			if known.NodeID == node.ID && len(known.Listeners) > 0 {
				node.Host, node.Port = known.Listeners[0].Host, int32(known.Listeners[0].Port)
			}
		}
		c.Nodes = append(c.Nodes, node)
	}
}

func (c *Cluster) where(is func(Node) bool) []Node {
	return slices.DeleteFunc(slices.Clone(c.Nodes), func(n Node) bool { return !is(n) })
}

func (c *Cluster) brokers() []Node { return c.where(func(n Node) bool { return n.IsBroker }) }

func (c *Cluster) voters() []Node { return c.where(func(n Node) bool { return n.IsController }) }

func (c *Cluster) addresses() (addresses []string) {
	for _, n := range c.brokers() {
		addresses = append(addresses, n.address())
	}
	return addresses
}

const metadataTopic = "__cluster_metadata"

// quorum is the state of the KRaft quorum, as its leader sees it. The voters are sorted by id.
type quorum struct {
	kmsg.DescribeQuorumResponseTopicPartition
	nodes []kmsg.DescribeQuorumResponseNode
}

func describeQuorum(ctx context.Context, client kmsg.Requestor) (*quorum, error) {
	req := kmsg.NewPtrDescribeQuorumRequest()
	req.Topics = []kmsg.DescribeQuorumRequestTopic{{Topic: metadataTopic, Partitions: make([]kmsg.DescribeQuorumRequestTopicPartition, 1)}}
	resp, err := req.RequestWith(ctx, client)
	if err != nil {
		return nil, err
	}
	if len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return nil, cmp.Or(kerr.ErrorForCode(resp.ErrorCode), errors.New("the response describes no quorum"))
	}
	q := &quorum{resp.Topics[0].Partitions[0], resp.Nodes}
	slices.SortFunc(q.CurrentVoters, func(a, b kmsg.DescribeQuorumResponseTopicPartitionReplicaState) int {
		return cmp.Compare(a.ReplicaID, b.ReplicaID)
	})
	return q, kerr.ErrorForCode(q.ErrorCode)
}

// voterSilenceMillis is well above the 500 ms for which the leader holds a voter's fetch.
const voterSilenceMillis = 3000

// follows reports whether a voter leads the quorum, or fetches from its leader. All timestamps are of the leader's clock.
func (q *quorum) follows(id int32) bool {
	var newest, own int64 = 0, -1
	for _, voter := range q.CurrentVoters {
		newest = max(newest, voter.LastFetchTimestamp)
		if voter.ReplicaID == id {
			own = voter.LastFetchTimestamp
		}
	}
	return id == q.LeaderID || own >= 0 && newest-own <= voterSilenceMillis
}
