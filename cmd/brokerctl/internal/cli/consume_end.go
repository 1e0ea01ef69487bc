package cli

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

// unreadRange is what --until-end still has to read of one partition.
type unreadRange struct{ next, end int64 }

// checkEnds decides why no record arrives although some ends are not reached. That is no failure if compaction or an
// aborted transaction has left no record there. The consumer hides the errors that it retries, so this fetches directly.
func (s *session) checkEnds(plan *consumePlan, f *consumeFlags) {
	ctx, cancel := s.Limited()
	defer cancel()
	direct := ops.NewSession(ctx, s.client, nil)
	if f.group != "" {
		plan.skipCommitted(direct, f.group)
	}
	byName := func(a, b ops.TopicPartition) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	}
	for _, at := range slices.SortedFunc(maps.Keys(plan.unread), byName) {
		if err := s.probeRest(ctx, direct, at, plan.unread[at], f); err != nil {
			s.fail(plan.stopped(at, s.readProblem(at.Topic, err)))
		}
	}
}

// skipCommitted strikes off what other members of the group have read.
func (p *consumePlan) skipCommitted(s *ops.Session, name string) {
	group, _ := s.GroupLag(name) // without its offsets, all stays unread
	for at, rest := range p.unread {
		if committed, ok := group.Committed(at.Topic, at.Partition); ok {
			p.advance(at, max(committed, rest.next))
		}
	}
}

// probeRest returns nil only if the leader confirms that the rest of a partition has no record.
func (s *session) probeRest(ctx context.Context, direct *ops.Session, at ops.TopicPartition, rest unreadRange, f *consumeFlags) error {
	topics, err := direct.LookupTopics([]string{at.Topic})
	if err != nil {
		return err
	}
	fetcher := ops.Fetcher{Client: s.client.Client, Topic: topics[0], ReadCommitted: f.readCommitted}
	hasRecord, err := fetcher.Probe(ctx, ops.Span{Partition: at.Partition, From: rest.next, To: rest.end})
	switch {
	case err != nil || !hasRecord:
		return err
	case f.group != "":
		return problem.Unreachable("no record arrived within %s; another member of the group may own the partition", s.client.Timeout())
	}
	return problem.Unreachable("no record arrived within %s; see brokerctl cluster health, or raise --timeout", s.client.Timeout())
}

// readProblem explains the error of a fetch.
func (s *session) readProblem(topic string, err error) error {
	explained := s.client.Explain(s.TopicProblem("read topic", topic, err, ""))
	if !ops.IsObjectStoreFailure(err) {
		return explained
	}
	rows, _ := s.DescribeConfig(kmsg.ConfigResourceTypeTopic, topic) // only for the hint
	if slices.ContainsFunc(rows, func(r ops.ConfigRow) bool { return r.Name == ops.RemoteStorage && r.Value == "true" }) {
		return problem.Refused("read topic %q: UNKNOWN_SERVER_ERROR: %s", topic, ops.ObjectStoreHint)
	}
	return explained
}

// stopped adds to an error how far a partition was read.
func (p *consumePlan) stopped(at ops.TopicPartition, err error) error {
	rest, isUnread := p.unread[at]
	if !isUnread {
		return err
	}
	return fmt.Errorf("%s was read up to offset %d, but ends at %d: %w", at, rest.next, rest.end, err)
}
