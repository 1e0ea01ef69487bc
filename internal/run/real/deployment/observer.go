package deployment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/system/wait"
)

const (
	probeEvery = 200 * time.Millisecond
	probeLimit = time.Second
	// probesMissed is how many probes in a row a node must miss to count as out. One could be a garbage collection.
	probesMissed = 2
)

// observer watches which nodes are in service. A broker is in service if it responds, and all brokers that respond list it.
// A dedicated controller is in service if it leads the quorum or follows its leader.
type observer struct {
	cluster *Cluster
	client  *kgo.Client
	cancel  context.CancelFunc
	probing sync.WaitGroup

	mu    sync.Mutex
	nodes map[int32]*nodeState
}

type nodeState struct {
	respondedAt time.Time // when the last probe that succeeded was sent
	missed      int       // probes since then
	silentSince time.Time // when the first of those was sent
	listed      []int32   // the brokers in its last response
	outage      outage    // the latest
	problem     error     // of the last probe
}

// outage is a time in which a node was not in service.
type outage struct {
	from   time.Time // zero if only the other brokers show the outage, which they do a session late
	seenAt time.Time // the last time
	after  time.Time // the node responded to a probe that was sent then; zero if from is
}

func startObserver(c *Cluster, login []kgo.Opt) (*observer, error) {
	// The client is the observer's alone, so that no probe waits behind a slow request.
	client, err := newClient(login, c.addresses(),
		kgo.RequestRetries(0), kgo.RequestTimeoutOverhead(probeLimit), kgo.MetadataMaxAge(2*time.Second))
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	o := &observer{cluster: c, client: client, cancel: cancel, nodes: map[int32]*nodeState{}}
	for _, n := range c.Nodes {
		o.nodes[n.ID] = &nodeState{}
	}
	repeat := func(probe func()) {
		o.probing.Go(func() {
			for ok := true; ok; ok = wait.Sleep(ctx, probeEvery) {
				probe()
			}
		})
	}
	for _, n := range c.brokers() {
		repeat(func() { o.probeBroker(ctx, n.ID) })
	}
	if dedicated := c.where(func(n Node) bool { return !n.IsBroker }); len(dedicated) > 0 {
		repeat(func() { o.probeQuorum(ctx, dedicated) })
	}
	return o, nil
}

func newClient(login []kgo.Opt, addresses []string, more ...kgo.Opt) (*kgo.Client, error) {
	own := []kgo.Opt{kgo.SeedBrokers(addresses...), kgo.ClientID("simrun"), kgo.MetadataMinAge(probeEvery), kgo.AlwaysRetryEOF()}
	client, err := kgo.NewClient(slices.Concat(login, own, more)...)
	if err != nil {
		return nil, fmt.Errorf("create a client: %w", err)
	}
	return client, nil
}

func (o *observer) close() {
	o.cancel()
	o.probing.Wait()
	o.client.Close()
}

func (o *observer) probeBroker(ctx context.Context, id int32) {
	ctx, cancel := context.WithTimeout(ctx, probeLimit)
	defer cancel()
	sentAt := time.Now()
	m, err := brokersRequest().RequestWith(ctx, o.client.Broker(int(id)))
	var listed []int32
	if err == nil && *cmp.Or(m.ClusterID, new("")) != o.cluster.ID {
		err = errors.New("another cluster has responded")
	}
	if err == nil {
		for _, b := range m.Brokers {
			listed = append(listed, b.NodeID)
		}
	}
	o.record(id, sentAt, listed, err)
}

func (o *observer) probeQuorum(ctx context.Context, dedicated []Node) {
	ctx, cancel := context.WithTimeout(ctx, probeLimit)
	defer cancel()
	sentAt, brokers := time.Now(), o.servingBrokers()
	if len(brokers) == 0 {
		return
	}
	q, err := describeQuorum(ctx, o.client.Broker(int(brokers[0])))
	for _, n := range dedicated {
		problem := err
		if err == nil && !q.follows(n.ID) {
			problem = errors.New("it does not fetch from the active controller")
		}
		o.record(n.ID, sentAt, nil, problem)
	}
}

// acceptsConnections is false only if the node's machine says that nothing listens. A paused or isolated node does not say that.
func acceptsConnections(n Node) bool {
	if n.Host == "" {
		return true
	}
	conn, err := net.DialTimeout("tcp", n.address(), probeLimit)
	if err == nil {
		_ = conn.Close() // nothing was sent
	}
	return !errors.Is(err, syscall.ECONNREFUSED)
}

// record takes the outcome of a probe.
func (o *observer) record(id int32, sentAt time.Time, listed []int32, problem error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	n := o.nodes[id]
	n.problem = problem
	switch {
	case problem == nil:
		n.respondedAt, n.missed, n.listed = sentAt, 0, listed
	case n.missed == 0:
		n.missed, n.silentSince = 1, sentAt
	default:
		n.missed++
	}
	if n.missed >= probesMissed {
		n.outage = outage{from: n.silentSince, seenAt: time.Now(), after: n.respondedAt}
	} else if n.listed != nil && o.isUnlisted(id) {
		n.outage = outage{seenAt: time.Now()}
	}
}

// isUnlisted reports whether a broker that responds leaves another out of its metadata. The caller holds the lock.
func (o *observer) isUnlisted(broker int32) bool {
	for _, peer := range o.nodes {
		if peer.missed == 0 && peer.listed != nil && !slices.Contains(peer.listed, broker) {
			return true
		}
	}
	return false
}

// serves reports whether a node is in service, by a probe that was sent after a time.
func (o *observer) serves(id int32, after time.Time) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	n := o.nodes[id]
	return n.missed == 0 && n.respondedAt.After(after) && (n.listed == nil || !o.isUnlisted(id))
}

// notServing returns those of some nodes that are not known to be in service since a time.
func (o *observer) notServing(nodes []Node, after time.Time) []Node {
	return slices.DeleteFunc(slices.Clone(nodes), func(n Node) bool { return o.serves(n.ID, after) })
}

func (o *observer) whyNotServing(n Node) string {
	o.mu.Lock()
	defer o.mu.Unlock()
	if n.IsBroker && o.isUnlisted(n.ID) {
		return fmt.Sprintf("the other brokers do not list node %d, so it is down or cut off", n.ID)
	}
	return fmt.Sprintf("the last request about node %d failed: %v", n.ID, cmp.Or(o.nodes[n.ID].problem, context.DeadlineExceeded))
}

func (o *observer) servingBrokers() (ids []int32) {
	for _, id := range slices.Sorted(maps.Keys(o.nodes)) {
		isBroker := slices.ContainsFunc(o.cluster.Nodes, func(n Node) bool { return n.ID == id && n.IsBroker })
		if isBroker && o.serves(id, time.Time{}) {
			ids = append(ids, id)
		}
	}
	return ids
}

// outSince reports whether each of some nodes has been out of service since a time, and when the last of them went out.
func (o *observer) outSince(nodes []Node, since time.Time) (from time.Time, isOut bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	from = since
	for _, n := range nodes {
		latest := o.nodes[n.ID].outage
		if latest.seenAt.Before(since) {
			return time.Time{}, false
		}
		if latest.from.After(from) {
			from = latest.from
		}
	}
	return from, true
}

// servedUntil returns a time until which all of some nodes, which are out now, were in service. It is zero if that is not known: a
// controller shows its outage only through the quorum, seconds later.
func (o *observer) servedUntil(nodes []Node) time.Time {
	o.mu.Lock()
	defer o.mu.Unlock()
	until := time.Now()
	for _, n := range nodes {
		if !n.IsBroker {
			return time.Time{}
		}
		if after := o.nodes[n.ID].outage.after; after.Before(until) {
			until = after
		}
	}
	return until
}

// router sends requests that any broker can serve to one that has no fault. franz-go would also wait for a paused broker, or believe an
// isolated one.
type router struct {
	*kgo.Client
	healthy func() []int32
}

func (r router) Request(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	if _, isMetadata := req.(*kmsg.MetadataRequest); isMetadata {
		if brokers := r.healthy(); len(brokers) > 0 {
			return r.Broker(brokers[0]).Request(ctx, req)
		}
	}
	return r.Client.Request(ctx, req)
}

func (r router) Broker(id int32) kmsg.Requestor { return r.Client.Broker(int(id)) }
