package console

import (
	"context"
	"fmt"
	"maps"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
)

func (s *state) isTiered(topic string) bool {
	return strings.EqualFold(s.configs[topic][ops.RemoteStorage].Value, "true")
}

func (s *state) tieredTopics() kadm.TopicDetails {
	tiered := maps.Clone(s.snapshot.Metadata.Topics)
	maps.DeleteFunc(tiered, func(name string, _ kadm.TopicDetail) bool { return !s.isTiered(name) })
	return tiered
}

// readProblem explains the error of a fetch.
func (s *state) readProblem(topic string, err error) error {
	if s.isTiered(topic) && ops.IsObjectStoreFailure(err) {
		return problem.Refused("read topic %q: %s", topic, ops.ObjectStoreHint)
	}
	return ops.Refusal(fmt.Sprintf("read topic %q", topic), err, "")
}

// readRemoteUsage sends no request to a cluster without tiered topics, or to one that does not describe its logs.
func (m *monitor) readRemoteUsage(ctx context.Context, s *state) {
	tiered := s.tieredTopics().TopicsSet()
	if len(tiered) > 0 && len(s.snapshot.LogDirs) > 0 {
		ctx, cancel := context.WithTimeout(ctx, m.client.Timeout())
		defer cancel()
		s.remote = ops.ReadRemoteUsage(ctx, m.client.Client, tiered)
	}
}

// tierSizes says where the bytes of tiered partitions are, as their leaders report it.
type tierSizes struct{ Local, Remote, UploadLag survey.Sum }

func (s *state) tierSizes(partitions ...kadm.PartitionDetail) (sizes tierSizes) {
	for _, p := range partitions {
		usage, known := s.remote[ops.LeaderOf(p)]
		sizes.Local.Add(s.snapshot.Size(p))
		sizes.Remote.Add(usage.RemoteBytes, known)
		sizes.UploadLag.Add(usage.LagBytes, known)
	}
	return sizes
}
