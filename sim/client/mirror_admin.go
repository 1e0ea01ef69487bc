package client

import (
	"cmp"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

// groupOffsetsByTopic has a group's committed offsets by topic and partition. Do not iterate over it.
type groupOffsetsByTopic map[string]map[int32]int64

type namedCommit struct {
	Commit
	topic string
}

// groupCall is listConsumerGroupOffsets or, with commits, alterConsumerGroupOffsets.
type groupCall struct {
	group    string
	fetched  func(groupOffsetsByTopic)
	commits  []namedCommit
	deadline clock.Instant // 0 until it has begun
}

// adminCallTimeout is the admin client's default.api.timeout.ms.
const adminCallTimeout = time.Minute

// groupAdmin is a mirror's admin client in one cluster. It makes one call at a time, and looks up the coordinator for each.
type groupAdmin struct {
	mirror      *Mirror
	inner       *innerClient
	net         network
	meta        metadata
	calls       []groupCall
	coordinator int32
	inFlight    bool
	retryAt     clock.Instant
	failures    int32
}

func newGroupAdmin(m *Mirror, bootstrap []Address) *groupAdmin {
	a := &groupAdmin{mirror: m, coordinator: noBroker}
	a.net = newNetwork(new(m.identity(bootstrap)), new(DefaultCommon()), a)
	a.meta = newMetadata(&a.net, bootstrap, nil)
	a.inner = m.adopt(a, &a.net)
	return a
}

func (a *groupAdmin) fetch(group string, fetched func(groupOffsetsByTopic)) {
	a.calls = append(a.calls, groupCall{group: group, fetched: fetched})
	a.inner.poke()
}

func (a *groupAdmin) commit(group string, commits []namedCommit) {
	a.calls = append(a.calls, groupCall{group: group, commits: commits})
	a.inner.poke()
}

func (a *groupAdmin) idle() bool { return len(a.calls) == 0 }

// Step consumes one event.
func (a *groupAdmin) Step(ev *edge.Event, out *edge.Effects) {
	a.net.begin(ev, out)
	if !a.idle() && !a.inFlight && a.net.now >= a.retryAt {
		a.send(&a.calls[0])
	}
	a.meta.maintain()
	out.Wake = a.net.timers.Next()
}

func (a *groupAdmin) send(c *groupCall) {
	if c.deadline = cmp.Or(c.deadline, a.net.now.Add(adminCallTimeout)); a.net.now >= c.deadline {
		a.finish()
		return
	}
	to := a.net.find(a.coordinator)
	if a.coordinator == noBroker {
		to, _ = a.net.leastLoaded(a.meta.brokers)
	}
	if to == nil || !a.net.ready(to) {
		return
	}
	a.inFlight = true
	a.net.send(to, a.request(to, c), callClient, 0)
}

func (a *groupAdmin) request(to *peer, c *groupCall) kmsg.Request {
	switch {
	case a.coordinator == noBroker:
		return coordinatorRequest(to, coordinatesGroup, c.group)
	case c.commits == nil:
		return committedRequest(to, c.group, false)
	}
	req := adminCommitRequest(to, c.group)
	for i := range c.commits {
		commit := &c.commits[i]
		commit.Token = a.mirror.checkpoints.token()
		addAdminCommit(req, commit.topic, &commit.Commit)
		a.mirror.cfg.Observer.Syncing(c.group, &commit.Commit)
	}
	return req
}

func (a *groupAdmin) finish() {
	a.calls = cut(a.calls, 0)
	a.coordinator, a.failures = noBroker, 0
	a.inner.poke()
}

func (a *groupAdmin) retry() {
	a.coordinator = noBroker
	a.retryAt = a.net.now.Add(a.net.retryBackoff(a.failures))
	a.failures++
	a.net.timers.Set(timer.ID{Owner: ownerClient, Kind: timerOperate}, a.retryAt)
}

// answered takes a response; body is nil if there will be none.
func (a *groupAdmin) answered(from *peer, c *call, body []byte, _ *edge.Buffer) {
	if c.kind == callMetadata {
		if !a.meta.answered(c, body) {
			a.net.hangUp(from, false)
		}
		return
	}
	a.inFlight = false
	done := false
	switch kmsg.Key(c.key) {
	case kmsg.FindCoordinator:
		if found, err := readCoordinator(c, body); err == nil && found.code == codeNone {
			a.coordinator = found.node
			a.net.address(found.node, found.host, found.port)
			return
		}
	case kmsg.OffsetFetch:
		done = a.offsetsFetched(c, body)
	default:
		done = a.offsetsCommitted(c, body)
	}
	if done {
		a.finish()
	} else {
		a.retry()
	}
}

func (a *groupAdmin) offsetsFetched(c *call, body []byte) (done bool) {
	resp := kmsg.NewPtrOffsetFetchResponse()
	if c.read(resp, body) != nil || len(resp.Groups) != 1 || resp.Groups[0].ErrorCode != codeNone {
		return false
	}
	offsets := groupOffsetsByTopic{}
	for _, t := range resp.Groups[0].Topics {
		offsets[t.Topic] = map[int32]int64{}
		for _, p := range t.Partitions {
			if p.ErrorCode == codeNone && p.Offset >= 0 {
				offsets[t.Topic][p.Partition] = p.Offset
			}
		}
	}
	a.calls[0].fetched(offsets)
	return true
}

func (a *groupAdmin) offsetsCommitted(c *call, body []byte) (done bool) {
	resp := kmsg.NewPtrOffsetCommitResponse()
	responded := c.read(resp, body) == nil
	done = true
	for _, commit := range a.calls[0].commits {
		code := codeNetworkException
		if responded {
			code = commitCode(resp, commit.topic, commit.Partition)
		}
		a.mirror.cfg.Observer.Synced(a.calls[0].group, &commit.Commit, code)
		done = done && !retriable(code)
	}
	return done
}

func (a *groupAdmin) lost(from *peer, c *call, _ bool) {
	if c.kind == callMetadata {
		a.meta.failed()
	} else {
		a.answered(from, c, nil, nil)
	}
}

func (a *groupAdmin) closed(to *peer, timedOut bool) {
	a.meta.connectionEnded(timedOut)
	if to.id == a.coordinator && !a.inFlight {
		a.retry()
	}
}

func (a *groupAdmin) due(timer.ID) {} // each step looks for what there is to do
