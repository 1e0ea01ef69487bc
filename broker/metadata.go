package broker

import (
	"errors"
	"time"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/controller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

const (
	// metadataWaitMillis is how long the controller may hold a fetch without
	// news, as KRaft's observers ask for.
	metadataWaitMillis = 500
	// metadataTimeout is after how long without an answer another controller is
	// asked: controller.quorum.fetch.timeout.ms. It doubles up to metadataTimeoutMax
	// while the same one is late each time: its answer is long, and the link slow.
	metadataTimeout    = 2 * time.Second
	metadataTimeoutMax = 15 * time.Minute
	metadataBackoff    = 20 * time.Millisecond
	// A Kafka broker writes metadata to its own log, learns with its next fetch that it is
	// committed, and applies it on another thread. That takes a different time on each
	// broker, drawn here between these bounds.
	publishDelayMin = 2 * time.Millisecond
	publishDelayMax = 50 * time.Millisecond
)

// timerPublish is the timer.ID.Kind that publishes the staged image. Kind 0 fetches again.
const timerPublish uint8 = 1

// metadataFetcher follows the metadata log of the active controller: one long
// poll at a time. It is also how a broker learns who the active controller is.
type metadataFetcher struct {
	nodeID      int32
	incarnation [16]byte
	caller      *caller.Caller
	discovery   *voterDiscovery
	follower    *meta.Follower
	request     []byte // encoded; its memory serves the next
	response    meta.FetchResponse
	timeout     time.Duration
	asked       clock.Instant // of the fetch under way
	late        caller.NodeID // the controller whose last answer did not come in time, or -1
	isCurrent   bool          // the follower has all that was committed at the last answer

	behavior  config.Behavior
	published *meta.Image // what the broker may act upon
	staged    *meta.Image // what timerPublish publishes; nil while it is not set
}

func newMetadataFetcher(nodeID int32, incarnation [16]byte, k *caller.Caller, behavior config.Behavior) *metadataFetcher {
	follower := meta.NewFollower()
	return &metadataFetcher{
		nodeID: nodeID, incarnation: incarnation, caller: k, follower: follower, timeout: metadataTimeout, late: -1,
		behavior: behavior, published: follower.Image(),
	}
}

func (m *metadataFetcher) image() *meta.Image {
	if m.behavior.IsKafka() {
		return m.published
	}
	return m.follower.Image()
}

func (m *metadataFetcher) start(c *step.Context) { m.fetch(c) }

// timer reports whether there is a newer image.
func (m *metadataFetcher) timer(c *step.Context, id timer.ID) bool {
	if id.Kind != timerPublish {
		m.fetch(c)
		return false
	}
	m.published, m.staged = m.staged, nil
	m.stage(c)
	return true
}

// stage schedules the publication of what has been fetched, unless one is under way.
func (m *metadataFetcher) stage(c *step.Context) {
	if m.staged != nil || m.follower.Image() == m.published {
		return
	}
	m.staged = m.follower.Image()
	delay := publishDelayMin + time.Duration(c.Random.Int64N(int64(publishDelayMax-publishDelayMin)))
	c.Timers.Set(timer.ID{Owner: step.OwnerMetadata, Kind: timerPublish}, c.Now.Add(delay))
}

func (m *metadataFetcher) fetch(c *step.Context) {
	if m.discovery.isPending {
		m.discovery.request(c)
		return
	}
	req := m.follower.Request(m.nodeID, m.incarnation, metadataWaitMillis)
	m.request, m.asked = req.AppendTo(m.request[:0]), c.Now
	m.caller.Send(c, caller.Call{
		To: caller.ActiveController, Channel: caller.ChannelMetadata, Key: controller.KeyMetadataFetch,
		Body: m.request, Token: edge.Token{Owner: step.OwnerMetadata}, Timeout: m.timeout,
	})
}

func (m *metadataFetcher) later(c *step.Context) {
	c.Timers.Set(timer.ID{Owner: step.OwnerMetadata}, c.Now.Add(metadataBackoff))
}

// failed gives a controller that can be reached, and is late again, more time.
func (m *metadataFetcher) failed(r *caller.Reply) {
	switch {
	case r.Status != caller.TimedOut:
		m.timeout, m.late = metadataTimeout, -1
	case r.From == m.late:
		m.timeout = min(2*m.timeout, metadataTimeoutMax)
	default:
		m.late = r.From
	}
}

// reply tells whether there is a newer image.
func (m *metadataFetcher) reply(c *step.Context, r *caller.Reply) bool {
	if r.Status != caller.OK {
		m.failed(r)
		m.caller.ControllerFailed(r.From)
		m.later(c)
		return false
	}
	if m.discovery.isPending {
		m.discovery.reply(c, r)
		m.fetch(c)
		return false
	}
	m.response = meta.FetchResponse{Batches: m.response.Batches[:0]}
	if err := m.response.ReadFrom(r.Body); err != nil {
		c.Logf(edge.Error, "metadata fetch from controller %d: %v", r.From, err)
		m.later(c)
		return false
	}
	if m.response.ErrorCode != 0 {
		m.caller.ControllerFailed(r.From)
		if m.response.ErrorCode == errcode.NotController && m.response.Controller >= 0 && m.response.Controller != r.From {
			m.caller.SetActiveController(m.response.Controller)
		}
		m.later(c)
		return false
	}
	m.caller.SetActiveController(r.From)
	if m.late = -1; c.Now.Sub(m.asked) < metadataTimeout {
		m.timeout = metadataTimeout
	}
	changed, err := m.follower.Feed(&m.response)
	if errors.Is(err, meta.ErrLost) {
		c.Halt("%w: was a controller's disk restored from an older backup?", err)
		return false
	}
	if err != nil {
		c.Logf(edge.Error, "metadata from controller %d: %v", r.From, err)
		m.later(c)
		return false
	}
	m.discovery.follow(m.follower.Image())
	m.isCurrent = m.follower.Image().Offset >= m.response.Committed
	m.fetch(c)
	if m.behavior.IsKafka() {
		m.stage(c)
		return false
	}
	return changed
}
