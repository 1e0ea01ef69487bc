// Package api owns the table of what a broker serves: each API key with its versions
// and its handler. A handler is in a file named NN_name.go, here or in package group, share or txn;
// what only the active controller may do is forwarded to it. A handler decodes,
// asks the component that owns the state, and answers; it keeps no state of its
// own beyond requests that wait. A peer's mistake becomes a Kafka error code
// here and nowhere else.
package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/group"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/internal/share/state"
	"github.com/windtunnel/windtunnel/broker/internal/txn"
	"github.com/windtunnel/windtunnel/broker/listener"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/quota"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/security/sasl"
	"github.com/windtunnel/windtunnel/broker/share"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/wire"
)

// Key describes one API key that a broker serves on its client listener.
type Key struct {
	Key      kmsg.Key
	Min, Max int16 // versions advertised and accepted
	handle   handler
}

type handler func(s *Server, c *step.Context, r *conn.Request)

func ofData(handle func(*Data, *step.Context, *conn.Request)) handler {
	return func(s *Server, c *step.Context, r *conn.Request) { handle(s.data, c, r) }
}

func ofGroups(handle func(*group.Manager, *step.Context, *conn.Request)) handler {
	return func(s *Server, c *step.Context, r *conn.Request) { handle(s.groups, c, r) }
}

func ofShares(handle func(*share.Manager, *step.Context, *conn.Request)) handler {
	return func(s *Server, c *step.Context, r *conn.Request) { handle(s.shares, c, r) }
}

func ofTxns(handle func(*txn.Manager, *step.Context, *conn.Request)) handler {
	return func(s *Server, c *step.Context, r *conn.Request) { handle(s.txns, c, r) }
}

func ofShareCoordinator(handle func(*state.Manager, *step.Context, *conn.Request)) handler {
	return func(s *Server, c *step.Context, r *conn.Request) { handle(s.shareState, c, r) }
}

// Keys is the table of the API: what is served, and what ApiVersions says.
// Produce advertises 0 though only 3 and later are accepted: librdkafka would
// otherwise drop compression (KAFKA-18659). JoinGroup starts at 0 again since
// 4.1 (KAFKA-19444). It is in the order of the numbers, which files have in their names;
// what right each key needs is in access_test.go.
func Keys() []Key { return keys[:] }

var keys []Key

func init() {
	keys = []Key{
		{kmsg.Produce, 0, 13, ofData((*Data).Produce)},
		{kmsg.Fetch, 4, 18, ofData((*Data).Fetch)},
		{kmsg.ListOffsets, 1, 11, ofData((*Data).ListOffsets)},
		{kmsg.Metadata, 0, 13, (*Server).metadata},
		{kmsg.OffsetCommit, 2, 10, ofGroups((*group.Manager).OffsetCommit)},
		{kmsg.OffsetFetch, 1, 10, ofGroups((*group.Manager).OffsetFetch)},
		{kmsg.FindCoordinator, 0, 6, (*Server).findCoordinator},
		{kmsg.JoinGroup, 0, 9, ofGroups((*group.Manager).JoinGroup)},
		{kmsg.Heartbeat, 0, 4, ofGroups((*group.Manager).Heartbeat)},
		{kmsg.LeaveGroup, 0, 5, ofGroups((*group.Manager).LeaveGroup)},
		{kmsg.SyncGroup, 0, 5, ofGroups((*group.Manager).SyncGroup)},
		{kmsg.DescribeGroups, 0, 6, ofGroups((*group.Manager).DescribeGroups)},
		{kmsg.ListGroups, 0, 5, ofGroups((*group.Manager).ListGroups)},
		{kmsg.SASLHandshake, 0, 1, (*Server).saslHandshake},
		{kmsg.ApiVersions, 0, 5, (*Server).apiVersions},
		{kmsg.CreateTopics, 2, 7, (*Server).forward},
		{kmsg.DeleteTopics, 1, 6, (*Server).forward},
		{kmsg.DeleteRecords, 0, 2, ofData((*Data).DeleteRecords)},
		{kmsg.InitProducerID, 0, 5, ofTxns((*txn.Manager).InitProducerID)},
		{kmsg.OffsetForLeaderEpoch, 2, 4, ofData((*Data).OffsetForLeaderEpoch)},
		{kmsg.AddPartitionsToTxn, 0, 5, ofTxns((*txn.Manager).AddPartitionsToTxn)},
		{kmsg.AddOffsetsToTxn, 0, 4, ofTxns((*txn.Manager).AddOffsetsToTxn)},
		{kmsg.EndTxn, 0, 5, ofTxns((*txn.Manager).EndTxn)},
		{kmsg.WriteTxnMarkers, 1, 2, (*Server).writeTxnMarkers},
		{kmsg.TxnOffsetCommit, 0, 6, ofGroups((*group.Manager).TxnOffsetCommit)},
		{kmsg.DescribeACLs, 1, 3, (*Server).describeACLs},
		{kmsg.CreateACLs, 1, 3, (*Server).forward},
		{kmsg.DeleteACLs, 1, 3, (*Server).forward},
		{kmsg.DescribeConfigs, 1, 4, (*Server).describeConfigs},
		{kmsg.AlterConfigs, 0, 2, (*Server).alterConfigs},
		{kmsg.AlterReplicaLogDirs, 1, 2, (*Server).alterReplicaLogDirs},
		{kmsg.DescribeLogDirs, 1, 5, (*Server).describeLogDirs},
		{kmsg.SASLAuthenticate, 0, 2, (*Server).saslAuthenticate},
		{kmsg.CreatePartitions, 0, 3, (*Server).forward},
		{kmsg.CreateDelegationToken, 1, 3, (*Server).forward},
		{kmsg.RenewDelegationToken, 1, 2, (*Server).forward},
		{kmsg.ExpireDelegationToken, 1, 2, (*Server).forward},
		{kmsg.DescribeDelegationToken, 1, 3, (*Server).describeDelegationTokens},
		{kmsg.DeleteGroups, 0, 3, ofGroups((*group.Manager).DeleteGroups)},
		{kmsg.ElectLeaders, 0, 2, (*Server).forward},
		{kmsg.IncrementalAlterConfigs, 0, 1, (*Server).incrementalAlterConfigs},
		{kmsg.AlterPartitionAssignments, 0, 1, (*Server).forward},
		{kmsg.ListPartitionReassignments, 0, 0, (*Server).forward},
		{kmsg.OffsetDelete, 0, 0, ofGroups((*group.Manager).OffsetDelete)},
		{kmsg.DescribeClientQuotas, 0, 1, (*Server).describeClientQuotas},
		{kmsg.AlterClientQuotas, 0, 1, (*Server).forward},
		{kmsg.DescribeUserSCRAMCredentials, 0, 0, (*Server).describeUserScramCredentials},
		{kmsg.AlterUserSCRAMCredentials, 0, 0, (*Server).forward},
		{kmsg.DescribeQuorum, 0, 2, (*Server).forward},
		{kmsg.UpdateFeatures, 0, 2, (*Server).forward},
		{kmsg.DescribeCluster, 0, 2, (*Server).describeCluster},
		{kmsg.DescribeProducers, 0, 0, (*Server).describeProducers},
		{kmsg.UnregisterBroker, 0, 0, (*Server).forward},
		{kmsg.DescribeTransactions, 0, 0, ofTxns((*txn.Manager).DescribeTransactions)},
		{kmsg.ListTransactions, 0, 2, ofTxns((*txn.Manager).ListTransactions)},
		{kmsg.ConsumerGroupHeartbeat, 0, 1, ofGroups((*group.Manager).ConsumerGroupHeartbeat)},
		{kmsg.ConsumerGroupDescribe, 0, 1, ofGroups((*group.Manager).ConsumerGroupDescribe)},
		{kmsg.ListConfigResources, 0, 1, (*Server).listConfigResources},
		{kmsg.DescribeTopicPartitions, 0, 0, (*Server).describeTopicPartitions},
		{kmsg.ShareGroupHeartbeat, 1, 1, ofGroups((*group.Manager).ShareGroupHeartbeat)},
		{kmsg.ShareGroupDescribe, 1, 1, ofGroups((*group.Manager).ShareGroupDescribe)},
		{kmsg.ShareFetch, 1, 2, ofShares((*share.Manager).ShareFetch)},
		{kmsg.ShareAcknowledge, 1, 2, ofShares((*share.Manager).ShareAcknowledge)},
		{kmsg.AddRaftVoter, 0, 1, (*Server).forward},
		{kmsg.RemoveRaftVoter, 0, 0, (*Server).forward},
		{kmsg.InitializeShareGroupState, 0, 0, ofShareCoordinator((*state.Manager).InitializeShareGroupState)},
		{kmsg.ReadShareGroupState, 0, 0, ofShareCoordinator((*state.Manager).ReadShareGroupState)},
		{kmsg.WriteShareGroupState, 0, 1, ofShareCoordinator((*state.Manager).WriteShareGroupState)},
		{kmsg.DeleteShareGroupState, 0, 0, ofShareCoordinator((*state.Manager).DeleteShareGroupState)},
		{kmsg.ReadShareGroupStateSummary, 0, 1, ofShareCoordinator((*state.Manager).ReadShareGroupStateSummary)},
		{kmsg.StreamsGroupHeartbeat, 0, 1, ofGroups((*group.Manager).StreamsGroupHeartbeat)},
		{kmsg.StreamsGroupDescribe, 0, 1, ofGroups((*group.Manager).StreamsGroupDescribe)},
		{kmsg.DescribeShareGroupOffsets, 0, 1, ofGroups((*group.Manager).DescribeShareGroupOffsets)},
		{kmsg.AlterShareGroupOffsets, 0, 0, ofGroups((*group.Manager).AlterShareGroupOffsets)},
		{kmsg.DeleteShareGroupOffsets, 0, 0, ofGroups((*group.Manager).DeleteShareGroupOffsets)},
	}
}

// served is the table by key, as far as a release of Kafka had it; where there is no
// handler nothing is served.
func served(r *config.Release) (table [kmsg.MaxKey + 1]Key) {
	for _, k := range keys {
		if newest, ok := r.Newest(k.Key, k.Max); ok {
			k.Max = newest
			table[k.Key] = k
		}
	}
	return table
}

// Self is what a broker says about itself.
type Self struct {
	NodeID    int32
	ClusterID string
	Listeners []listener.Listener
}

// Controllers is told which controller did not do what only the active one does.
type Controllers interface {
	ControllerFailed(id caller.NodeID)
}

// Server answers the requests of a broker's client listener.
type Server struct {
	self        Self
	served      [kmsg.MaxKey + 1]Key
	cfg         config.Broker
	overrides   []config.KV // the node's own properties as configured, for DescribeConfigs
	image       *meta.Image
	responder   conn.Responder
	sender      caller.Sender
	controllers Controllers
	data        *Data
	groups      *group.Manager
	shares      *share.Manager
	txns        *txn.Manager
	shareState  *state.Manager
	gate        *security.Gate
	tokens      sasl.TokenSecret
	quotas      *quota.Clients
	forwards    map[uint64]*forward // by token
	logDirs     []logDirsWait       // in the order in which the volume has been asked for
	creating    map[string]creation // topics whose automatic creation has been asked for
	refusals    map[string]refusal
	nextToken   uint64
	markers     []*markersWait // being written
	written     []partition.InternalResult
	builder     record.Builder
	// structureBytesMax bounds what is decoded of a request; see wire.StructureBytesMax.
	structureBytesMax int
}

// NewServer returns a server that answers through the responder.
func NewServer(self Self, cfg config.Broker, overrides []config.KV, responder conn.Responder, sender caller.Sender,
	controllers Controllers, data *Data, groups *group.Manager, shares *share.Manager, txns *txn.Manager, shareState *state.Manager,
) *Server {
	data.quotas = quota.NewClients(quota.NewWindows(cfg.QuotaWindows, cfg.QuotaWindowSeconds))
	return &Server{
		self: self, served: served(&cfg.Release), cfg: cfg, overrides: overrides, image: meta.Empty(), responder: responder, sender: sender,
		controllers: controllers, data: data, groups: groups, shares: shares, txns: txns, shareState: shareState, quotas: data.quotas,
		forwards: make(map[uint64]*forward), creating: make(map[string]creation), refusals: make(map[string]refusal), structureBytesMax: wire.StructureBytesMin,
	}
}

// SetInFlightBytes says how much memory is for requests in flight, of which what one
// of them decodes to is a part.
func (s *Server) SetInFlightBytes(n int64) { s.structureBytesMax = wire.StructureBytesMax(n) }

// SetTokenSecret says what delegation tokens are made with, nothing if there are none.
func (s *Server) SetTokenSecret(secret sasl.TokenSecret) { s.tokens = secret }

// SetImage makes the server answer from a newer image.
func (s *Server) SetImage(image *meta.Image) {
	s.image = image
	s.gate.SetBindings(image.ACLs)
	s.quotas.Set(image.ClientQuotas)
}

// SetGate names who decides what clients may do; nil lets everybody. The
// partitions and groups have the same.
func (s *Server) SetGate(g *security.Gate) { s.gate, s.data.gate = g, g }

// Handle answers a request now or later. The request must not be used after
// Handle, since an answered request is reused.
func (s *Server) Handle(c *step.Context, r *conn.Request) {
	var k Key
	if r.Key >= 0 && r.Key <= kmsg.MaxKey {
		k = s.served[r.Key]
	}
	switch strange := r.Version < k.Min || r.Version > k.Max; {
	case k.handle == nil:
		conn.Refuse(s.responder, c, r, "API key %d is not supported", r.Key)
	case strange && r.Key == int16(kmsg.ApiVersions):
		s.apiVersionsUnsupported(c, r)
	case strange:
		conn.Refuse(s.responder, c, r, "%s version %d is not in %d..%d", kmsg.NameForKey(r.Key), r.Version, k.Min, k.Max)
	case r.Key != wire.KeyProduce && len(r.Body) > s.structureBytesMax:
		conn.Refuse(s.responder, c, r, "%s has %d bytes and the limit is %d: send smaller requests, or raise "+
			"queued.max.request.bytes to %d times that size",
			kmsg.NameForKey(r.Key), len(r.Body), s.structureBytesMax, wire.StructureExpansionMax)
	default:
		k.handle(s, c, r)
	}
}

// endpoint is where a broker is reached by whoever has asked through one of our
// listeners: under the same name (KIP-103). A broker that has no listener of
// that name does not exist for the client.
func (s *Server) endpoint(b *meta.Broker, asked edge.Listener) (meta.Endpoint, bool) {
	return b.Endpoint(s.self.Listeners[asked].Name)
}
