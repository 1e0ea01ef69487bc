package api

import (
	"maps"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
)

// A broker asks the controller for topics that nobody has created: one that a client names, if
// auto.create.topics.enable allows it, the logs of coordinators, and what streams groups need (KIP-1071),
// whose members ask with each heartbeat and are told why there are none.

const createTopicsVersion = 7

// creation is a topic that the controller has been asked for, and how long to wait if it refuses.
type creation struct {
	token      uint64
	again      time.Duration
	partitions int
}

// refusal is why the controller did not create a topic, for as long as it is not asked again.
type refusal struct {
	why   string
	until clock.Instant
}

// refusalsMax bounds what is remembered.
const refusalsMax = 1000

// createInternalTopic asks for the log of the coordinators as offsets.topic.* or
// transaction.state.log.* say; false if a topic is none. With the defaults of other topics
// retention would take commits away.
func (s *Server) createInternalTopic(c *step.Context, name string) bool {
	compacted := func(segmentBytes int64) []config.KV {
		return []config.KV{{Name: "cleanup.policy", Value: "compact"}, {Name: "segment.bytes", Value: strconv.FormatInt(segmentBytes, 10)}}
	}
	switch name {
	case meta.OffsetsTopic:
		s.createTopic(c, nil, name, int32(s.cfg.OffsetsTopicPartitions), int16(s.cfg.OffsetsTopicReplicationFactor),
			compacted(s.cfg.OffsetsTopicSegmentBytes)...)
	case meta.TransactionsTopic:
		// A transaction that only some replicas know to be committed must not be forgotten.
		s.createTopic(c, nil, name, int32(s.cfg.TransactionStatePartitions), int16(s.cfg.TransactionStateReplicationFactor),
			append(compacted(s.cfg.TransactionStateSegmentBytes),
				config.KV{Name: "compression.type", Value: "uncompressed"},
				config.KV{Name: "min.insync.replicas", Value: strconv.FormatInt(s.cfg.TransactionStateMinISR, 10)},
				config.KV{Name: "unclean.leader.election.enable", Value: "false"})...)
	case meta.ShareStateTopic:
		// Its coordinators delete what they need not keep. Apache Kafka leaves retention.bytes to the
		// broker's default, which may take away what they need.
		cfg := &s.cfg.ShareCoordinator
		s.createTopic(c, nil, name, int32(cfg.TopicPartitions), int16(cfg.TopicReplicationFactor),
			config.KV{Name: "cleanup.policy", Value: "delete"},
			config.KV{Name: "compression.type", Value: "producer"},
			config.KV{Name: "min.insync.replicas", Value: strconv.FormatInt(cfg.TopicMinISR, 10)},
			config.KV{Name: "retention.bytes", Value: "-1"},
			config.KV{Name: "retention.ms", Value: "-1"},
			config.KV{Name: "segment.bytes", Value: strconv.FormatInt(cfg.TopicSegmentBytes, 10)})
	case meta.RemoteLogTopic: // the first tiered partition creates it
	default:
		return false
	}
	return true
}

// CreateTopic implements share.Topics.
func (s *Server) CreateTopic(c *step.Context, name string, partitions int32, replicationFactor int16, configs ...config.KV) {
	s.createTopic(c, nil, name, partitions, replicationFactor, configs...)
}

// createTopic asks the controller for a topic that a client or a coordinator (client is nil)
// needs.
func (s *Server) createTopic(c *step.Context, client *conn.Request, name string, partitions int32, replicationFactor int16, configs ...config.KV) {
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = name, partitions, replicationFactor
	for _, kv := range configs {
		override := kmsg.NewCreateTopicsRequestTopicConfig()
		override.Name, override.Value = kv.Name, kmsg.StringPtr(kv.Value)
		t.Configs = append(t.Configs, override)
	}
	s.askForTopic(c, client, &t, 0)
}

// askForTopic has one request per topic at a time. For a client it is asked in its name, so that its quota of
// new partitions holds (KIP-599). For again after a refusal the topic is not asked for by CreateTopics.
func (s *Server) askForTopic(c *step.Context, client *conn.Request, t *kmsg.CreateTopicsRequestTopic, again time.Duration) {
	const maxCreating = 100
	if _, asked := s.creating[t.Topic]; asked || len(s.creating) >= maxCreating {
		return
	}
	// One Metadata request can name many topics. Together they must keep the limit of one CreateTopics request.
	partitions := int(t.NumPartitions)
	if len(s.creating) > 0 && s.partitionsInCreation()+partitions > config.PartitionsPerRequestMax {
		return
	}
	s.nextToken++
	s.creating[t.Topic] = creation{s.nextToken, again, partitions}
	req := kmsg.NewPtrCreateTopicsRequest()
	req.SetVersion(createTopicsVersion)
	req.TimeoutMillis = int32(s.cfg.RequestTimeoutMillis)
	req.Topics = append(req.Topics, *t)
	call := caller.EncodeCall(caller.ActiveController, caller.ChannelForward, req,
		edge.Token{Owner: step.OwnerForward, Kind: tokenCreateTopic, B: s.nextToken})
	if client != nil {
		asked := conn.Request{Key: call.Key, Version: call.Version, ClientID: client.ClientID, Session: client.Session}
		call.Key, call.Version, call.Body, call.Token.Kind = int16(kmsg.Envelope), 0, envelope(&asked, call.Body), tokenCreateFor
	}
	s.sender.Send(c, call)
}

func (s *Server) partitionsInCreation() (sum int) {
	for _, asked := range s.creating { //lint:maporder a sum
		sum += asked.partitions
	}
	return sum
}

func (s *Server) topicCreated(c *step.Context, r *caller.Reply) {
	var again time.Duration
	for name, asked := range s.creating { //lint:maporder at most one matches
		if asked.token == r.Token.B {
			again = asked.again
			delete(s.creating, name)
			break
		}
	}
	body := r.Body
	if r.Token.Kind == tokenCreateFor {
		f := forward{key: int16(kmsg.CreateTopics), version: createTopicsVersion}
		body, _ = f.open(r)
	}
	resp := kmsg.NewPtrCreateTopicsResponse()
	resp.SetVersion(createTopicsVersion)
	if r.Status != caller.OK || resp.ReadFrom(body) != nil {
		return // the client asks again
	}
	for i := range resp.Topics {
		if code := resp.Topics[i].ErrorCode; code != 0 && code != errcode.TopicAlreadyExists {
			c.Logf(edge.Warn, "automatic creation of topic %s: %v", resp.Topics[i].Topic, kerr.ErrorForCode(code))
			s.refuseTopic(c, &resp.Topics[i], again)
		}
	}
}

// CreateTopics implements group.TopicCreator.
func (s *Server) CreateTopics(c *step.Context, client *conn.Request, topics []kmsg.CreateTopicsRequestTopic, again time.Duration) map[string]string {
	refused := make(map[string]string)
	for i := range topics {
		if r, ok := s.refusals[topics[i].Topic]; ok && c.Now < r.until {
			refused[topics[i].Topic] = r.why
			continue
		}
		s.askForTopic(c, client, &topics[i], again)
	}
	return refused
}

func (s *Server) refuseTopic(c *step.Context, t *kmsg.CreateTopicsResponseTopic, again time.Duration) {
	maps.DeleteFunc(s.refusals, func(_ string, r refusal) bool { return c.Now >= r.until })
	if again == 0 || len(s.refusals) >= refusalsMax {
		return
	}
	r := refusal{kerr.TypedErrorForCode(t.ErrorCode).Description, c.Now.Add(again)}
	if t.ErrorMessage != nil && *t.ErrorMessage != "" {
		r.why = *t.ErrorMessage
	}
	s.refusals[t.Topic] = r
}
