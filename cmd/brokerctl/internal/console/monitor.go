package console

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/kafka/connect"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

const (
	// configsMaxAge is how often topic properties are read. They rarely change, and reading
	// those of every topic costs the brokers more than the rest of a poll.
	configsMaxAge = 30 * time.Second
	// baselineAge is the least time over which a downloaded scenario measures its rates,
	// once the console has run that long.
	baselineAge = 30 * time.Second
	// slowAfter is how much later than planned a poll may end before the figures count as stale.
	slowAfter = 5 * time.Second
	// positionsKept is how many polls a tab that follows a topic may fall behind.
	positionsKept = 8
	// storeProbePause limits the reads from the object store, each of which may be billed.
	storeProbePause = 10 * time.Second
)

// monitor polls the cluster and publishes what it finds.
type monitor struct {
	client  *connect.Client
	refresh time.Duration
	now     func() time.Time
	latest  atomic.Pointer[state]
	history history

	// polling is held during a poll, and guards the fields below.
	polling                  sync.Mutex
	configsAt, storeProbedAt time.Time
	// sampled is the snapshot behind the newest point of the history.
	sampled *survey.Snapshot
	// nextBaseline becomes state.baseline when it is old enough.
	nextBaseline *survey.Snapshot
}

func newMonitor(client *connect.Client, refresh time.Duration) *monitor {
	m := &monitor{client: client, refresh: refresh, now: time.Now}
	m.latest.Store(&state{})
	return m
}

// poll reads the cluster once and returns the new state. With configs it also reads topic
// properties that are not due yet.
func (m *monitor) poll(ctx context.Context, configs bool) *state {
	m.polling.Lock()
	defer m.polling.Unlock()
	previous := m.latest.Load()
	probe := time.AfterFunc(probeAfter, func() { m.probeBrokers(ctx, previous) })
	defer probe.Stop()
	snapshot, err := survey.Take(ctx, m.client.Client, m.client.Timeout())
	if err != nil {
		failed := *previous
		failed.err, m.sampled = m.client.Explain(err), nil
		m.history.add(m.now(), nil)
		m.latest.Store(&failed)
		return &failed
	}
	s := &state{
		number: previous.number + 1, snapshot: withoutUnreachable(snapshot), measured: snapshot, baseline: previous.baseline,
		configs: previous.configs, voters: previous.voters, rates: previous.rates, storeFindings: previous.storeFindings,
		brokers: rememberBrokers(previous.brokers, snapshot.Metadata.Brokers), positions: addPositions(previous.positions, snapshot),
	}
	if configs = configs || m.configsDue(previous, snapshot); configs {
		m.readConfigs(ctx, s)
	}
	m.readHealth(ctx, s)
	m.readRemoteUsage(ctx, s)
	if s.Controller >= 0 && (configs || s.voters == nil && s.Controllers != nil) {
		limited, cancel := context.WithTimeout(ctx, m.client.Timeout())
		defer cancel()
		s.voters = survey.Voters(limited, m.client.Client)
	}
	if m.nextBaseline == nil {
		s.baseline, m.nextBaseline = snapshot, snapshot
	} else if snapshot.At.Sub(m.nextBaseline.At) >= baselineAge {
		s.baseline, m.nextBaseline = m.nextBaseline, snapshot
	}
	// A poll that a change asks for comes early, and so short a time gives no meaningful rate.
	sample := m.sampled == nil || snapshot.At.Sub(m.sampled.At) >= m.refresh/2
	if sample {
		s.rates, m.sampled = ratesBetween(m.sampled, snapshot), snapshot
	}
	m.assess(s)
	s.summarize()
	if sample {
		m.history.add(snapshot.At, s.points())
	}
	m.latest.Store(s)
	return s
}

func (m *monitor) configsDue(previous *state, snapshot *survey.Snapshot) bool {
	sameTopic := func(a, b kadm.TopicDetail) bool { return a.ID == b.ID }
	return previous.snapshot == nil || m.now().Sub(m.configsAt) >= configsMaxAge ||
		!maps.EqualFunc(previous.snapshot.Metadata.Topics, snapshot.Metadata.Topics, sameTopic)
}

func (m *monitor) readConfigs(ctx context.Context, s *state) {
	ctx, cancel := context.WithTimeout(ctx, m.client.Timeout())
	defer cancel()
	// The pages show the properties of a topic that is missing here as unknown.
	s.configs, _ = survey.Configs(ctx, m.client.Client, kmsg.ConfigResourceTypeTopic, s.snapshot.Metadata.Topics.Names(),
		ops.CleanupPolicy, ops.RetentionMillis, ops.RetentionBytes, ops.MinInSyncReplicas, ops.UncleanElection, ops.RemoteStorage)
	m.configsAt = m.now()
}

// readHealth sends the requests of brokerctl cluster health that a snapshot lacks.
func (m *monitor) readHealth(ctx context.Context, s *state) {
	metadata, session := s.snapshot.Metadata, ops.NewSession(ctx, m.client, nil)
	s.Controllers, s.silentControllers, s.Limited = session.AssessQuorum(&metadata)
	s.Controller = metadata.Controller
	tiered := s.tieredTopics()
	if len(tiered) == 0 {
		s.storeFindings = nil
	} else if m.now().Sub(m.storeProbedAt) >= storeProbePause {
		s.storeFindings = session.AssessObjectStore(tiered, ops.TieredOffsets{Starts: s.snapshot.Starts, LocalStarts: s.snapshot.LocalStarts})
		m.storeProbedAt = m.now()
	}
}

// assess applies the checks of brokerctl cluster health.
func (m *monitor) assess(s *state) {
	if s.Controllers == nil && s.lacksQuorum() {
		s.Controller = -1
	}
	metadata := s.snapshot.Metadata
	metadata.Controller = s.Controller
	dead := ops.DownBrokers(metadata)
	for _, b := range metadata.Brokers {
		if err := s.snapshot.Unreachable[b.NodeID]; err != nil {
			detail := address(b) + ": " + m.client.Reason(err)
			dead = append(dead, ops.Finding{Problem: "broker unreachable", Where: brokerName(b.NodeID), Detail: detail})
		}
	}
	minimums := map[string]int{}
	for name, topic := range metadata.Topics {
		minimums[name], _ = s.minInSync(topic.Partitions[0])
	}
	s.findings = foldEffects(metadata, dead, slices.Concat(s.silentControllers, s.storeFindings, ops.Assess(metadata, minimums)))
}

// rememberBrokers keeps the address and zone of brokers that are down: metadata lists only live ones.
func rememberBrokers(known map[int32]kadm.BrokerDetail, live kadm.BrokerDetails) map[int32]kadm.BrokerDetail {
	brokers := map[int32]kadm.BrokerDetail{}
	maps.Copy(brokers, known)
	for _, b := range live {
		brokers[b.NodeID] = b
	}
	return brokers
}

// The cluster acknowledges a change before every broker has heard of it.
const (
	propagationMax   = 3 * time.Second
	propagationPause = 100 * time.Millisecond
)

// await polls until a change is visible, so that the next page shows it. It gives up
// quietly: the change was made, and a later poll will find it.
func (m *monitor) await(ctx context.Context, visible func(*state) bool) {
	deadline := time.Now().Add(propagationMax)
	for {
		if s := m.poll(ctx, true); s.err != nil || visible(s) || time.Now().After(deadline) {
			return
		}
		if !wait.Sleep(ctx, propagationPause) {
			return
		}
	}
}

// status says how far the figures on a page can be trusted.
type status struct {
	// Stale is set if the figures are not current. Headline and Detail then say why.
	Stale            bool
	Headline, Detail string
	// At is when the figures were read; zero before the first poll has ended.
	At  time.Time
	Age time.Duration
}

func (m *monitor) status(s *state) status {
	var st status
	if s.snapshot != nil {
		st.At, st.Age = s.snapshot.At, m.now().Sub(s.snapshot.At).Round(time.Second)
	}
	switch {
	case s.err != nil:
		st.Headline, st.Detail = "The cluster cannot be reached.", s.err.Error()
	case s.snapshot == nil:
		st.Headline = "Reading the cluster…"
	case st.Age > m.refresh+slowAfter && len(s.snapshot.Unreachable) > 0:
		st.Headline, st.Detail = s.unreachableText()
	case st.Age > m.refresh+slowAfter:
		st.Headline, st.Detail = "The cluster is slow to respond.", "a broker or the controller keeps the console waiting"
	}
	st.Stale = st.Headline != ""
	return st
}
