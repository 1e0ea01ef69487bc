package program

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// A test's clients share one process, so only their connections show which of them still run.

// consumer is all that one client does in one group.
type consumer struct {
	group     *group
	client    *client
	joined    bool // otherwise it only commits offsets
	committed bool // it has tried to
	topics    []string
	began     map[*partition]int64 // where it began to fetch each partition that it has named; -1 until then
	conns     map[*Conn]bool       // the open connections that have carried its requests to the coordinator
	cutOffAt  time.Time            // when the cluster closed the last of them; zero if the client did
	lastSeen  uint64               // the checker's sequence at its last such request
}

func (cl *client) consumerOf(g *group) *consumer {
	if cl.consumers[g] == nil {
		cl.consumers[g] = &consumer{group: g, client: cl, began: map[*partition]int64{}, conns: map[*Conn]bool{}}
	}
	return cl.consumers[g]
}

// running reports whether the client has not been closed. A client that has lost its coordinator may be stuck without a
// connection to the new coordinator.
func (m *consumer) running() bool {
	return len(m.conns) > 0 || !m.cutOffAt.IsZero() && m.client.conns > 0
}

// attach notes that the connection carries a client's requests to the coordinator of a group.
func (n *Conn) attach(k *call, name string) *consumer {
	m := k.client.consumerOf(n.checker.group(name))
	m.conns[n] = true
	m.cutOffAt = time.Time{}
	m.lastSeen = k.sequence
	return m
}

func (n *Conn) requestJoin(k *call, name string, topics []string) {
	if m := k.client.consumerOf(n.checker.group(name)); len(topics) > 0 && !m.running() { // a new client, with its own subscription
		m.topics, m.committed = nil, false
		clear(m.began)
	}
	m := n.attach(k, name)
	m.joined = true
	for _, topic := range topics {
		topic = n.checker.topics.qualified(topic)
		m.group.subscribed[topic] = true
		m.topics = lists.AppendNew(m.topics, topic)
	}
}

// observeConsumer takes any request that is about a group, and is no commit.
func (n *Conn) observeConsumer(k *call) {
	c := n.checker
	mention := func(group, topic string, id [16]byte, partitions []int32) {
		for _, number := range partitions {
			k.client.consumerOf(c.group(group)).mention(c.topics.partition(topic, id, number))
		}
	}
	switch req := k.request.(type) {
	case *kmsg.JoinGroupRequest:
		n.requestJoin(k, req.Group, subscriptionOf(req))
	case *kmsg.ConsumerGroupHeartbeatRequest:
		n.requestJoin(k, req.Group, req.SubscribedTopicNames)
	case *kmsg.StreamsGroupHeartbeatRequest:
		n.requestJoin(k, req.Group, nil)
	case *kmsg.HeartbeatRequest:
		n.attach(k, req.Group)
	case *kmsg.OffsetFetchRequest:
		for _, t := range req.Topics {
			mention(req.Group, t.Topic, [16]byte{}, t.Partitions)
		}
		for _, g := range req.Groups {
			for _, t := range g.Topics {
				mention(g.Group, t.Topic, t.TopicID, t.Partitions)
			}
		}
	}
}

func subscriptionOf(req *kmsg.JoinGroupRequest) (topics []string) {
	for _, protocol := range req.Protocols {
		var subscription kmsg.ConsumerMemberMetadata
		if req.ProtocolType == "consumer" {
			_ = subscription.ReadFrom(protocol.Metadata) // the topics come first, whatever a client has put behind them
		}
		topics = append(topics, subscription.Topics...)
	}
	return topics
}

func (m *consumer) mention(p *partition) {
	if _, known := m.began[p]; p != nil && !known {
		m.began[p] = -1
	}
}

func (m *consumer) noteCommit(wanted offsets) {
	m.committed = true
	for p := range wanted {
		m.mention(p)
	}
}

// detach takes a connection that has closed. cutOffAt is zero unless the cluster has closed it.
func (cl *client) detach(n *Conn, cutOffAt time.Time) {
	cl.conns--
	for _, m := range cl.consumers {
		if m.conns[n] {
			delete(m.conns, n)
			m.cutOffAt = cutOffAt
		}
	}
}

// Consumer is the present state of all clients that use one group under one client.id.
type Consumer struct {
	Group, ClientID string
	Joined, Running bool
	CutOffAt        time.Time // when the cluster closed its last connection to the coordinator; zero if the cluster has not
	LastSeen        uint64    // see Checker.Sequence
	Reads           []Reading
}

// Reading is how far a group has got in a partition, without its committed offset.
type Reading struct {
	Group string
	TopicPartition
	Began   int64 // -1: no consumer has begun
	Fetched int64
	Commits bool // a consumer has tried to commit, in any partition
}

// LearnTopic tells the checker of a topic that exists, whether or not a client has noticed it.
func (c *Checker) LearnTopic(name string, id [16]byte, partitions int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.topics.identify(name, id)
	for number := range int32(partitions) {
		c.topics.partition(name, id, number)
	}
}

// Sequence grows with each request.
func (c *Checker) Sequence() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.sequence
}

// Consumers returns the clients that have joined a group or committed for it, by group.
func (c *Checker) Consumers() (all []Consumer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, cl := range c.clients() {
		for g, m := range cl.consumers {
			if m.joined || m.committed {
				all = append(all, Consumer{
					Group: g.name, ClientID: cl.id, Joined: m.joined, Running: m.running(), CutOffAt: m.cutOffAt, LastSeen: m.lastSeen,
					Reads: c.readingsOf(m),
				})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Consumer) int { return cmp.Compare(a.Group, b.Group) })
	return all
}

func (c *Checker) readingsOf(m *consumer) (reads []Reading) {
	for _, p := range c.topics.partitions {
		began, named := m.began[p]
		// A test writes its own input too, so the flow of data alone does not show a changelog.
		isChangelog := changelogName.MatchString(p.topic.name) && m.group.restores(p.topic)
		if !named && !slices.Contains(m.topics, p.topic.name) || p.topic.deleted || isChangelog {
			continue
		}
		r := Reading{Group: m.group.name, TopicPartition: TopicPartition{p.topic.name, p.number}, Began: -1, Commits: m.committed}
		if named {
			r.Began = began
		}
		if u := m.client.cursors[p]; u != nil && u.first >= 0 {
			r.Fetched = u.highest
		} else if !m.joined {
			continue // an admin client that sets a group's offsets commits too, but does not fetch
		}
		reads = append(reads, r)
	}
	return reads
}

// Readings merges what the consumers of each group read, in the order of groups and partitions.
func Readings(consumers []Consumer) (merged []Reading) {
	var all []Reading
	for _, m := range consumers {
		all = append(all, m.Reads...)
	}
	compare := func(a, b Reading) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	}
	slices.SortFunc(all, compare)
	for i, r := range all {
		if i == 0 || compare(all[i-1], r) != 0 {
			merged = append(merged, r)
		}
		sum := &merged[len(merged)-1]
		if r.Began >= 0 && (sum.Began < 0 || r.Began < sum.Began) {
			sum.Began = r.Began
		}
		sum.Fetched = max(sum.Fetched, r.Fetched)
		sum.Commits = sum.Commits || r.Commits
	}
	return merged
}

// Fetched returns how far any client has fetched each partition.
func (c *Checker) Fetched() map[TopicPartition]int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	fetched := map[TopicPartition]int64{}
	for _, cl := range c.clients() {
		for p, u := range cl.cursors {
			if name := (TopicPartition{p.topic.name, p.number}); !p.topic.deleted {
				fetched[name] = max(fetched[name], u.highest)
			}
		}
	}
	return fetched
}

// FetchSession returns the offsets that the connection last asked for (KIP-227).
func (n *Conn) FetchSession() map[TopicPartition]int64 {
	n.checker.mu.Lock()
	defer n.checker.mu.Unlock()
	session := map[TopicPartition]int64{}
	for p, offset := range n.offsets {
		if !p.topic.deleted {
			session[TopicPartition{p.topic.name, p.number}] = offset
		}
	}
	return session
}
