package console

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// Without a majority of the controllers, no broker is fenced and no leader is elected. The metadata then goes on
// naming dead brokers as leaders, and a poll waits for each of them. This file finds such brokers, and corrects the figures.

const (
	// probeAfter is how long a poll runs before the monitor looks for the brokers that keep it waiting.
	probeAfter = 2 * time.Second
	// probeTimeout is how long a broker may take to respond to a new connection.
	probeTimeout = 3 * time.Second
)

// probeBrokers publishes the last good state again, with the brokers that do not respond now. A poll that ends meanwhile wins.
func (m *monitor) probeBrokers(ctx context.Context, previous *state) {
	if previous.snapshot == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	measured := *previous.measured
	measured.Unreachable = map[int32]error{}
	var lock sync.Mutex
	var probes sync.WaitGroup
	for _, b := range measured.Metadata.Brokers {
		probes.Go(func() {
			if err := m.ping(ctx, b); err != nil {
				lock.Lock()
				defer lock.Unlock()
				measured.Unreachable[b.NodeID] = err
			}
		})
	}
	probes.Wait()
	s := *previous
	s.measured, s.snapshot = &measured, withoutUnreachable(&measured)
	if s.lacksQuorum() { // what the controller has reported is out of date
		s.Controllers = nil
	}
	m.assess(&s)
	s.summarize()
	m.latest.CompareAndSwap(previous, &s)
}

// ping uses a connection of its own. On the poll's connection, a live broker would respond only after the poll's request.
func (m *monitor) ping(ctx context.Context, b kadm.BrokerDetail) error {
	client, err := kgo.NewClient(append(slices.Clone(m.client.Opts()), kgo.SeedBrokers(address(b)))...)
	if err != nil {
		return err
	}
	defer client.Close()
	return client.Ping(ctx)
}

// withoutUnreachable returns a snapshot in which no unreachable broker is a leader or in sync, as clients experience it.
func withoutUnreachable(measured *survey.Snapshot) *survey.Snapshot {
	if len(measured.Unreachable) == 0 {
		return measured
	}
	gone := slices.Collect(maps.Keys(measured.Unreachable))
	snapshot := *measured
	snapshot.Metadata.Topics = kadm.TopicDetails{}
	for name, topic := range measured.Metadata.Topics {
		topic.Partitions = maps.Clone(topic.Partitions)
		for number, p := range topic.Partitions {
			p.ISR = lists.Without(p.ISR, gone)
			if slices.Contains(gone, p.Leader) {
				p.Leader = -1
			}
			topic.Partitions[number] = p
		}
		snapshot.Metadata.Topics[name] = topic
	}
	return &snapshot
}

// lacksQuorum reports whether so many controllers are unreachable or silent that no majority is left.
func (s *state) lacksQuorum() bool {
	live := lists.Filter(s.voters, func(id int32) bool {
		isSilent := slices.ContainsFunc(s.silentControllers, func(f ops.Finding) bool { return f.Where == fmt.Sprint(controllerPrefix, id) })
		return s.snapshot.Unreachable[id] == nil && !isSilent
	})
	return len(s.voters) > 0 && len(live) <= len(s.voters)/2
}

// unreachableText names the brokers that do not respond, and what follows from that.
func (s *state) unreachableText() (headline, detail string) {
	var ids []int32
	for _, z := range s.Zones {
		for _, b := range z.Brokers {
			if !b.Up || b.Unreachable {
				ids = append(ids, b.ID)
			}
		}
	}
	slices.Sort(ids)
	headline = fmt.Sprintf("Broker %d does not respond.", ids[0])
	if len(ids) > 1 {
		headline = fmt.Sprintf("Brokers %s do not respond.", strings.ReplaceAll(show.IDs(ids).String(), ",", ", "))
	}
	detail = fmt.Sprintf("Offline: %d of %s.", s.Partitions.Offline, plural.Of(s.Partitions.All, "partition"))
	if s.Controller < 0 {
		detail += " No majority of the controllers is left, so no new leader can be elected."
	}
	return headline, detail
}
