package client

import (
	"encoding/binary"
	"math"

	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// apiKeysMax is above every API key that a client speaks.
const apiKeysMax = 82

const apiVersionsVersion = 4

// spoken are the versions that the clients know, and the first one whose answer has a
// client wait for its throttle_time_ms. TxnOffsetCommit stops short of the versions that name
// topics by id, and so do OffsetCommit and OffsetFetch but for members of consumer groups.
var spoken = []struct{ key, min, max, waits int16 }{
	{int16(kmsg.Produce), wire.ProduceVersionMin, wire.ProduceVersionMax, elsewhere},
	{int16(kmsg.Fetch), wire.FetchVersionMin, wire.FetchVersionMax, 8},
	{int16(kmsg.ListOffsets), 1, 10, 3},
	{int16(kmsg.Metadata), 5, 13, 6},
	{int16(kmsg.OffsetCommit), 2, 10, 4},
	{int16(kmsg.OffsetFetch), 1, 10, 4},
	{int16(kmsg.FindCoordinator), 1, 6, 2},
	{int16(kmsg.JoinGroup), 2, 9, 3},
	{int16(kmsg.Heartbeat), 0, 4, 2},
	{int16(kmsg.LeaveGroup), 0, 5, 2},
	{int16(kmsg.SyncGroup), 0, 5, 2},
	{int16(kmsg.CreateTopics), 2, 7, 3},
	{int16(kmsg.DeleteTopics), 1, 6, 2},
	{int16(kmsg.InitProducerID), 0, 5, 1},
	{int16(kmsg.AddPartitionsToTxn), 0, 3, 1}, // later ones are between brokers
	{int16(kmsg.AddOffsetsToTxn), 0, 4, 1},
	{int16(kmsg.EndTxn), 0, 5, 1},
	{int16(kmsg.TxnOffsetCommit), 0, 5, 1},
	{int16(kmsg.AlterReplicaLogDirs), 1, 2, 1},
	{int16(kmsg.DescribeLogDirs), 1, 3, 1},
	{int16(kmsg.CreatePartitions), 0, 3, 1},
	{int16(kmsg.IncrementalAlterConfigs), 0, 1, 0},
	{int16(kmsg.AlterPartitionAssignments), 0, 1, 0},
	{int16(kmsg.OffsetForLeaderEpoch), 2, 4, 2},
	{int16(kmsg.ElectLeaders), 1, 2, 0},
	{int16(kmsg.AlterClientQuotas), 0, 1, 0},
	{int16(kmsg.UpdateFeatures), 0, 2, 0},
	{int16(kmsg.UnregisterBroker), 0, 0, 0},
	{int16(kmsg.DescribeQuorum), 0, 2, elsewhere},
	{int16(kmsg.AddRaftVoter), 0, 1, 0},
	{int16(kmsg.RemoveRaftVoter), 0, 0, 0},
	{int16(kmsg.ConsumerGroupHeartbeat), 0, 1, 0},
	{int16(kmsg.ShareGroupHeartbeat), 1, 1, 1},
	{int16(kmsg.ShareFetch), 1, 2, 1},
	{int16(kmsg.ShareAcknowledge), 1, 2, 1},
}

// offsetsByName is the last version of OffsetCommit and of OffsetFetch that names topics.
const offsetsByName = 9

// elsewhere marks an answer that does not begin with a throttle_time_ms to wait for.
const elsewhere = math.MaxInt16

// throttleMillis is how long an answer has its client wait: brokers answer at once what is
// above a quota, and then read nothing more for that time (KIP-219). All answers but those
// of Produce and ApiVersions begin with it.
func (c *call) throttleMillis(body []byte) int32 {
	for i := range spoken {
		s := &spoken[i]
		if s.key != c.key {
			continue
		}
		if c.version < s.waits || len(body) < 4 {
			return 0
		}
		return int32(binary.BigEndian.Uint32(body))
	}
	return 0
}

func (n *network) sendApiVersions(p *peer, version int16) {
	req := kmsg.NewPtrApiVersionsRequest()
	req.SetVersion(version)
	req.ClientSoftwareName, req.ClientSoftwareVersion = "windtunnel", "4.4"
	n.send(p, req, 0, 0)
}

// greeted ends the handshake: for each API the newest version that both sides
// know.
func (n *network) greeted(p *peer, c *call, body []byte) {
	resp := kmsg.NewPtrApiVersionsResponse()
	if err := c.read(resp, body); err != nil || resp.ErrorCode == codeUnsupportedVersion {
		// An unknown version of the request is answered in version 0, which every later one
		// may take for something else.
		resp = kmsg.NewPtrApiVersionsResponse()
		if err = resp.ReadFrom(body); err != nil {
			n.hangUp(p, false)
			return
		}
	}
	if resp.ErrorCode == codeUnsupportedVersion && c.version > 0 {
		newest := int16(0) // brokers before 2.4 do not say which versions they know (KIP-511)
		for _, k := range resp.ApiKeys {
			if k.ApiKey == int16(kmsg.ApiVersions) {
				newest = k.MaxVersion
			}
		}
		n.sendApiVersions(p, newest)
		return
	}
	if resp.ErrorCode != 0 {
		n.hangUp(p, false)
		return
	}
	for i := range p.versions {
		p.versions[i] = -1
	}
	for _, k := range resp.ApiKeys {
		for _, s := range spoken {
			if v := min(k.MaxVersion, s.max); s.key == k.ApiKey && v >= max(k.MinVersion, s.min) {
				p.versions[s.key] = v
			}
		}
	}
	n.agreed(resp)
	p.state, p.failures = peerReady, 0
	if c.version >= 2 {
		n.throttle(p, resp.ThrottleMillis)
	}
}

// agreed notes which transaction.version the cluster has finalised, as far as the newest of
// all answers knows.
func (n *network) agreed(resp *kmsg.ApiVersionsResponse) {
	if resp.FinalizedFeaturesEpoch < n.featuresEpoch {
		return
	}
	n.featuresEpoch, n.transactionVersion = resp.FinalizedFeaturesEpoch, 0
	for _, f := range resp.FinalizedFeatures {
		if f.Name == "transaction.version" && n.rules.producer.transactionsV2 {
			n.transactionVersion = f.MaxVersionLevel
		}
	}
}

// version returns what to speak with a ready peer, -1 if it does not know the
// API.
func (p *peer) version(key kmsg.Key) int16 { return p.versions[int16(key)] }
