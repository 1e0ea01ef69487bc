package group

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/wire"
)

// TxnOffsetCommit (key 28, versions 0 to 6): a transactional producer stores how far the
// consumer has read whose records it transforms (KIP-98). Nobody sees it before the
// transaction is committed. The answer comes when the offsets are in the log below the high
// watermark, where they wait for the transaction's marker.
//
//   - 3 and later tell which member the producer works for, so that one whose partitions
//     have gone to another is refused (KIP-447). Before, anybody may commit.
//   - 4 knows TRANSACTION_ABORTABLE (KIP-890).
//   - 5 makes the group's partition part of the transaction (transaction.version 2).
//   - 6: topic ids instead of names, and the errors that OffsetCommit has for groups and members
//     (KIP-1319).

const (
	// txnAsCommitVersion is the OffsetCommit that has what a TxnOffsetCommit has before
	// txnTopicIDVersion: topics by name, a leader epoch, an instance id, and ILLEGAL_GENERATION
	// for an unknown group.
	txnAsCommitVersion  = 8
	txnAbortableVersion = 4
	txnJoiningVersion   = 5
	txnTopicIDVersion   = 6
)

// txnCommit is what a TxnOffsetCommit has that an OffsetCommit has not.
type txnCommit struct {
	producer   coordinator.Producer
	partitions []topicPartition // which it may leave pending
}

// TxnOffsetCommit answers when the offsets are in the log, or at once.
func (m *Manager) TxnOffsetCommit(c *step.Context, r *conn.Request) {
	var req kmsg.TxnOffsetCommitRequest
	if !m.decode(c, r, &req) {
		return
	}
	refused := errcode.None
	switch {
	case !m.gate.May(r.Session, acl.Write, acl.TransactionalID, req.TransactionalID):
		refused = errcode.TransactionalIDAuthorizationFailed
	case !m.mayGroup(r, acl.Read, req.Group):
		refused = errcode.GroupAuthorizationFailed
	case req.Group == "":
		refused = errcode.InvalidGroupID
	}
	producer := coordinator.Producer{TransactionalID: req.TransactionalID, ID: req.ProducerID, Epoch: req.ProducerEpoch, Joins: r.Version >= txnJoiningVersion}
	m.commitOffsets(c, r, asCommit(&req), refused, &txnCommit{producer: producer})
}

func asCommit(req *kmsg.TxnOffsetCommitRequest) *wire.OffsetCommitRequest {
	out := &wire.OffsetCommitRequest{
		Version: txnAsCommitVersion, Group: req.Group, Generation: req.Generation, MemberID: req.MemberID,
		InstanceID: nullable(req.InstanceID), RetentionMillis: -1, Topics: make([]wire.OffsetCommitTopic, len(req.Topics)),
	}
	if req.Version >= txnTopicIDVersion {
		out.Version = commitTopicIDVersion
	}
	for i := range req.Topics {
		t := &req.Topics[i]
		partitions := make([]wire.OffsetCommitPartition, len(t.Partitions))
		for k, p := range t.Partitions {
			partitions[k] = wire.OffsetCommitPartition{
				Partition: p.Partition, Offset: p.Offset, LeaderEpoch: p.LeaderEpoch, Metadata: nullable(p.Metadata),
			}
		}
		out.Topics[i] = wire.OffsetCommitTopic{Topic: t.Topic, TopicID: t.TopicID, Partitions: partitions}
	}
	return out
}

func nullable(s *string) wire.NullableString {
	if s == nil {
		return wire.NullableString{}
	}
	return wire.Some(*s)
}

func asTxnCommitResponse(from *kmsg.OffsetCommitResponse, version int16) *kmsg.TxnOffsetCommitResponse {
	resp := kmsg.NewPtrTxnOffsetCommitResponse()
	for i := range from.Topics {
		t := kmsg.NewTxnOffsetCommitResponseTopic()
		t.Topic, t.TopicID = from.Topics[i].Topic, from.Topics[i].TopicID
		for _, p := range from.Topics[i].Partitions {
			out := kmsg.NewTxnOffsetCommitResponseTopicPartition()
			out.Partition, out.ErrorCode = p.Partition, txnCommitCode(p.ErrorCode, version)
			t.Partitions = append(t.Partitions, out)
		}
		resp.Topics = append(resp.Topics, t)
	}
	return resp
}

// txnCommitCode: a producer whose transaction does not have the group's partition may abort
// it and go on, if it is new enough to know the code that says so. An older one has to end.
func txnCommitCode(code, version int16) int16 {
	switch {
	case code == errcode.InvalidTxnState && version >= txnAbortableVersion:
		return errcode.TransactionAbortable
	case code == errcode.TransactionAbortable && version < txnAbortableVersion:
		return errcode.InvalidTxnState
	}
	return code
}
