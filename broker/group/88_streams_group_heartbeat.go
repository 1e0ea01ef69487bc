package group

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/streams"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// StreamsGroupHeartbeat (key 88, versions 0 and 1): a thread of a Kafka Streams application says that it
// lives and which tasks it has, and is told which it shall have (KIP-1071). It joins with epoch 0, under an
// id that it has made for itself and with the application's topology, and leaves with -1, or with -2 if it is
// static and means to come back. The answer comes when all that it rests on is in the log.
//
//   - 1 has the acceptable recovery lag, and tells members which client tags they lack. It would also ask for
//     a description of the topology, if there was a plugin for it (KIP-1331).

// StreamsGroupHeartbeat answers when the log has what the heartbeat changes, or at once.
func (m *Manager) StreamsGroupHeartbeat(c *step.Context, r *conn.Request) {
	req := new(kmsg.StreamsGroupHeartbeatRequest)
	if !m.decode(c, r, req) {
		return
	}
	w := &heartbeat{
		to: parked{r.ID, r.Version}, session: r.Session,
		streams: &streams.Request{StreamsGroupHeartbeatRequest: req, ClientID: r.ClientID, ClientHost: "/" + r.Peer},
	}
	if err := m.refuseStreamsHeartbeat(r, req); err != nil {
		m.answerHeartbeat(c, w, nil, err)
		return
	}
	s, code := m.find(req.Group)
	if code != errcode.None {
		m.answerHeartbeat(c, w, nil, &modern.Error{Code: code})
		return
	}
	g, joins := s.groups[req.Group], req.MemberEpoch == modern.JoinEpoch
	switch {
	case g == nil && !joins:
		m.answerHeartbeat(c, w, nil, modern.Refuse(kerr.GroupIDNotFound, "Streams group %s not found.", req.Group))
		return
	case g == nil:
		g = m.newGroup(c, s, req.Group)
		m.becomeModern(c, g, ofStreams)
	case g.modern == nil && joins && g.state == Empty:
		m.becomeModern(c, g, ofStreams)
	case !g.isStreams():
		m.answerHeartbeat(c, w, nil, notStreams(req.Group))
		return
	}
	m.hear(c, g, w)
}

func notStreams(id string) *modern.Error {
	return modern.Refuse(kerr.GroupIDNotFound, "Group %s is not a streams group.", id)
}

// refuseStreamsHeartbeat is what is wrong with a request whatever the group is like.
func (m *Manager) refuseStreamsHeartbeat(r *conn.Request, req *kmsg.StreamsGroupHeartbeatRequest) *modern.Error {
	joins := req.MemberEpoch == modern.JoinEpoch
	switch {
	case m.image.FeatureLevel(config.StreamsVersion) == 0:
		return &modern.Error{Code: errcode.UnsupportedVersion, Message: "The cluster has not enabled " + config.StreamsVersion + " 1 yet."}
	case !m.mayGroup(r, acl.Read, req.Group):
		return &modern.Error{Code: errcode.GroupAuthorizationFailed}
	}
	if req.Topology != nil {
		if err := m.refuseTopology(r, req.Topology); err != nil {
			return err
		}
	}
	told := 0
	for _, list := range [...][]kmsg.TaskIDs{req.ActiveTasks, req.StandbyTasks, req.WarmupTasks} {
		if list != nil {
			told++
		}
		if joins && len(list) > 0 {
			return invalid("Tasks must be empty when (re-)joining.")
		}
	}
	switch {
	case blank(&req.MemberID):
		return invalid("MemberId can't be empty.")
	case blank(&req.Group):
		return invalid("GroupId can't be empty.")
	case blank(req.InstanceID):
		return invalid("InstanceId can't be empty.")
	case blank(req.RackID):
		return invalid("RackId can't be empty.")
	case joins && req.RebalanceTimeoutMillis == -1:
		return invalid("RebalanceTimeoutMs must be provided in first request.")
	case joins && req.Topology == nil:
		return invalid("Topology must be non-null when (re-)joining.")
	case req.MemberEpoch == modern.LeaveStaticEpoch && req.InstanceID == nil:
		return invalid("InstanceId can't be null.")
	case req.MemberEpoch < modern.LeaveStaticEpoch:
		return invalid("MemberEpoch is invalid.")
	case told != 0 && told != 3:
		return invalid("If one task-type is non-null, all must be non-null.")
	case !joins && req.Topology != nil:
		return invalid("Topology can only be provided when (re-)joining.")
	}
	return nil
}

// refuseTopology is what is wrong with an application's topics by their names alone, or with what the member
// may know of them.
func (m *Manager) refuseTopology(r *conn.Request, t *kmsg.StreamsGroupHeartbeatRequestTopology) *modern.Error {
	var names, internal, invalid []string
	for i := range t.Subtopologies {
		s := &t.Subtopologies[i]
		names = append(names, streams.TopicsOf(s)...)
		for _, info := range s.StateChangelogTopics {
			if info.NumPartitions != 0 {
				return modern.Refuse(kerr.StreamsInvalidTopology, "Changelog topic %s must have an undefined partition count, but it is set to %d.", info.Topic, info.NumPartitions)
			}
		}
		if len(s.SourceTopicRegex) > 0 {
			return modern.Refuse(kerr.InvalidRequest, "Regular expressions for source topics are not supported yet.")
		}
	}
	names = modern.Sorted(names)
	for _, name := range names {
		if meta.IsInternalTopic(name) {
			internal = append(internal, name)
		}
		if meta.ValidateTopicName(name) != nil {
			invalid = append(invalid, name)
		}
	}
	switch {
	case len(internal) > 0:
		return modern.Refuse(kerr.StreamsInvalidTopology, "Use of Kafka internal topics %s in a Kafka Streams topology is prohibited.", strings.Join(internal, ","))
	case len(invalid) > 0:
		return modern.Refuse(kerr.StreamsInvalidTopology, "Topic names %s are not valid topic names.", strings.Join(invalid, ","))
	case slices.ContainsFunc(names, func(topic string) bool { return !m.mayTopic(r, acl.Describe, topic) }):
		return &modern.Error{Code: errcode.TopicAuthorizationFailed}
	}
	return nil
}
