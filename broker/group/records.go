package group

import (
	"errors"
	"time"

	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var errShortKey = errors.New("record key is truncated")

// metadataVersion is the version of GroupMetadataValue that Kafka has written
// since 2.3.
const metadataVersion = 3

// records are those of one write. The messages of an offset are kept: a message that
// is handed over as an Encoder is allocated, and a commit has two for every partition.
type records struct {
	coordinator.Records
	offsetKey kmsg.OffsetCommitKey
	offset    kmsg.OffsetCommitValue
	metadata  *kmsg.GroupMetadataValue // the group's, if it is among them
}

// putMetadata adds the group's metadata record. The assignments are those of the
// generation, by the order of the members.
func (r *records) putMetadata(g *group, assignments [][]byte) {
	if s := g.shard.store.groups[g.id]; s != nil {
		r.deleteModern(g.id, s) // that was empty, and is a classic group now
	}
	r.putGroup(g.id, g.metadata(assignments))
}

func (g *group) metadata(assignments [][]byte) *kmsg.GroupMetadataValue {
	v := kmsg.NewGroupMetadataValue()
	v.Version, v.ProtocolType, v.Generation, v.Protocol = metadataVersion, g.protocolType, g.generation, g.protocol
	if g.leader != "" {
		leader := g.leader // it may be another one before the record is in the log
		v.Leader = &leader
	}
	v.CurrentStateTimestamp = int64(g.since)
	for i, m := range g.members {
		out := kmsg.NewGroupMetadataValueMember()
		out.MemberID, out.InstanceID, out.ClientID, out.ClientHost = m.id, m.instance, m.clientID, m.clientHost
		out.RebalanceTimeoutMillis, out.SessionTimeoutMillis = millis(m.rebalanceTimeout), millis(m.sessionTimeout)
		out.Subscription, out.Assignment = m.metadata(g.protocolName()), assignments[i]
		v.Members = append(v.Members, out)
	}
	return &v
}

func (r *records) putGroup(id string, v *kmsg.GroupMetadataValue) {
	r.Put(&kmsg.GroupMetadataKey{Version: keyGroupMetadata, Group: id}, v)
	r.metadata = v
}

// deleteGroup takes out all that the log has of a group, but its offsets.
func (r *records) deleteGroup(id string, s *stored) {
	if s.metadata != nil {
		r.deleteMetadata(id)
	}
	r.deleteModern(id, s)
}

func (r *records) deleteModern(id string, s *stored) {
	if s.consumer != nil {
		s.consumer.AppendTombstones(id, &r.Records)
	}
	if s.streams != nil {
		s.streams.AppendTombstones(id, &r.Records)
	}
}

func (r *records) deleteMetadata(id string) {
	r.Delete(&kmsg.GroupMetadataKey{Version: keyGroupMetadata, Group: id})
}

func (r *records) putOffset(id string, at topicPartition, c *committed) {
	r.offset = kmsg.OffsetCommitValue{
		Version: 4, Offset: c.offset, LeaderEpoch: c.leaderEpoch, Metadata: c.metadata,
		CommitTimestamp: c.timestamp, TopicID: c.topicID,
	}
	if c.expires >= 0 {
		// Only version 1 has room for it, and none for the leader epoch and the topic's id.
		r.offset.Version, r.offset.ExpireTimestamp = 1, c.expires
	}
	r.setOffsetKey(id, at)
	r.Put(&r.offsetKey, &r.offset)
}

func (r *records) deleteOffset(id string, at topicPartition) {
	r.setOffsetKey(id, at)
	r.Delete(&r.offsetKey)
}

func (r *records) setOffsetKey(id string, at topicPartition) {
	r.offsetKey = kmsg.OffsetCommitKey{Version: keyOffsetCommit, Group: id, Topic: at.topic, Partition: at.partition}
}

func millis(d time.Duration) int32 { return int32(d / time.Millisecond) }

func duration(millis int32) time.Duration { return time.Duration(millis) * time.Millisecond }
