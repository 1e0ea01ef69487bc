package api

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// DescribeLogDirs (key 35, versions 1 to 5) shows the size of this broker's logs,
// and how far each is behind the high watermark. A replica that moves is also in its
// future directory. Version 4 tells how large each volume is, and how much is left (KIP-827).
//
// Authorisation: DESCRIBE on the cluster.

func (s *Server) describeLogDirs(c *step.Context, r *conn.Request) {
	var req kmsg.DescribeLogDirsRequest
	if !conn.Decode(s.responder, c, r, &req) {
		return
	}
	resp := kmsg.NewPtrDescribeLogDirsResponse()
	if !s.gate.MayCluster(r.Session, acl.Describe) {
		resp.ErrorCode = errcode.ClusterAuthorizationFailed
		s.responder.Respond(c, r.ID, resp)
		return
	}
	dirs := s.data.partitions.Logs().Dirs()
	for _, d := range dirs {
		dir := kmsg.NewDescribeLogDirsResponseDir()
		dir.Dir = d.Name()
		if d.IsOffline() {
			dir.ErrorCode = errcode.KafkaStorageError
		}
		resp.Dirs = append(resp.Dirs, dir)
	}
	for _, p := range s.data.partitions.Partitions() {
		if asksForLog(&req, p.Key()) {
			describeReplica(resp, p)
		}
	}
	if r.Version < logDirsVolumeVersion {
		s.responder.Respond(c, r.ID, resp)
		return
	}
	wait := logDirsWait{request: r.ID, response: resp}
	for _, d := range dirs {
		if !d.IsOffline() {
			wait.volumes++
			c.Out.Disk = append(c.Out.Disk, edge.DiskOp{
				Kind: edge.OpVolume, Queue: volumeQueue, Path: edge.VolumeRoot(d.Volume()),
				Token: edge.Token{Owner: step.OwnerLogDirs, A: uint32(d.Volume())},
			})
		}
	}
	s.logDirs = append(s.logDirs, wait)
}

func describeReplica(resp *kmsg.DescribeLogDirsResponse, p *partition.Partition) {
	l := p.Log()
	out := kmsg.NewDescribeLogDirsResponseDirTopicPartition()
	out.Partition, out.Size = p.Key().Index, l.Size()
	out.OffsetLag = max(0, p.HighWatermark()-p.EndOffset())
	if l.Config().Tiering.Enabled && l.Usable() && l.Remote().IsKnown() {
		usage := l.Remote().Usage()
		out.UnknownTags.Set(remotelog.UsageTag, usage.AppendTo(nil))
	}
	addToDir(&resp.Dirs[l.Dir().Volume()], p.Key().Topic, out)
	if future, isMoving := l.Future(); isMoving && !future.Dir.IsOffline() {
		out = kmsg.NewDescribeLogDirsResponseDirTopicPartition()
		out.Partition, out.Size, out.OffsetLag, out.IsFuture = p.Key().Index, future.Bytes, future.Lag, true
		addToDir(&resp.Dirs[future.Dir.Volume()], p.Key().Topic, out)
	}
}

func addToDir(dir *kmsg.DescribeLogDirsResponseDir, topic string, replica kmsg.DescribeLogDirsResponseDirTopicPartition) {
	if n := len(dir.Topics); n == 0 || dir.Topics[n-1].Topic != topic {
		t := kmsg.NewDescribeLogDirsResponseDirTopic()
		t.Topic = topic
		dir.Topics = append(dir.Topics, t)
	}
	t := &dir.Topics[len(dir.Topics)-1]
	t.Partitions = append(t.Partitions, replica)
}

const (
	logDirsVolumeVersion = 4
	volumeQueue          = edge.QueueID(step.OwnerLogDirs) << 24
)

// logDirsWait is an answer that lacks the sizes of volumes. There are no more of
// them than requests in flight.
type logDirsWait struct {
	request  conn.RequestID
	response *kmsg.DescribeLogDirsResponse
	volumes  int // that it still lacks
}

// Volume adds a size to the oldest answer. Without a size it says -1, as Kafka does.
func (s *Server) Volume(c *step.Context, r *edge.DiskResult) {
	w := &s.logDirs[0]
	if r.Err == edge.DiskOK {
		dir := &w.response.Dirs[r.Token.A]
		dir.TotalBytes, dir.UsableBytes = r.Total, r.Length
	}
	w.volumes--
	if w.volumes == 0 {
		complete := *w
		s.logDirs = slices.Delete(s.logDirs, 0, 1)
		s.responder.Respond(c, complete.request, complete.response)
	}
}

// asksForLog: null topics are all of them.
func asksForLog(req *kmsg.DescribeLogDirsRequest, key log.Partition) bool {
	if req.Topics == nil {
		return true
	}
	return slices.ContainsFunc(req.Topics, func(t kmsg.DescribeLogDirsRequestTopic) bool {
		return t.Topic == key.Topic && slices.Contains(t.Partitions, key.Index)
	})
}
