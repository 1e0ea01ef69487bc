package txn

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
)

const (
	producerIDRetry = 100 * time.Millisecond
	// producerIDWaitersMax bounds the requests that wait for a block.
	producerIDWaitersMax = 1000
)

// producerIDs are what is left of the block that the controller has given this broker. An id
// is handed out once (KAFKA-15552), so the rest is lost with a restart.
type producerIDs struct {
	next, end int64
	asking    bool
	waiting   []initialisation
}

// takeProducerID returns the next id. If there is none the request waits, and is begun again
// when there is; or it is answered, if too many wait.
func (m *Manager) takeProducerID(c *step.Context, in *initialisation) (int64, bool) {
	p := &m.producerIDs
	if p.next < p.end {
		p.next++
		return p.next - 1, true
	}
	if len(p.waiting) >= producerIDWaitersMax {
		m.answerInit(c, in.request, identity{}, errcode.CoordinatorLoadInProgress)
		return noProducer, false
	}
	p.waiting = append(p.waiting, *in)
	m.fetchProducerIDs(c)
	return noProducer, false
}

// producerIDAtOnce is takeProducerID for a request that is tried again if there is none.
func (m *Manager) producerIDAtOnce(c *step.Context) (int64, int16) {
	p := &m.producerIDs
	if p.next == p.end {
		m.fetchProducerIDs(c)
		return noProducer, errcode.CoordinatorLoadInProgress
	}
	p.next++
	return p.next - 1, errcode.None
}

func (m *Manager) fetchProducerIDs(c *step.Context) {
	image := m.image.Broker(m.nodeID)
	if m.producerIDs.asking {
		return
	}
	if image == nil { // not registered yet
		m.fetchProducerIDsLater(c)
		return
	}
	m.producerIDs.asking = true
	req := kmsg.NewPtrAllocateProducerIDsRequest()
	req.BrokerID, req.BrokerEpoch = m.nodeID, image.Epoch
	m.network.Send(c, caller.EncodeCall(caller.ActiveController, caller.ChannelControl, req,
		edge.Token{Owner: step.OwnerTxn, Kind: tokenProducerIDs}))
}

func (m *Manager) fetchProducerIDsLater(c *step.Context) {
	c.Timers.Set(timer.ID{Owner: step.OwnerTxn, Kind: timerProducerIDs}, c.Now.Add(producerIDRetry))
}

func (m *Manager) producerIDsAllocated(c *step.Context, r *caller.Reply) {
	p := &m.producerIDs
	p.asking = false
	resp := kmsg.NewPtrAllocateProducerIDsResponse()
	resp.SetVersion(r.Version)
	if r.Status != caller.OK {
		m.network.ControllerFailed(r.From)
	} else if resp.ReadFrom(r.Body) == nil && resp.ErrorCode == 0 {
		p.next, p.end = resp.ProducerIDStart, resp.ProducerIDStart+int64(resp.ProducerIDLen)
	} else if resp.ErrorCode == errcode.NotController {
		m.network.ControllerFailed(r.From)
	}
	if p.next < p.end {
		waiting := p.waiting
		p.waiting = nil
		for i := range waiting {
			m.initialise(c, &waiting[i]) // which waits again if the block is too small
		}
	}
	if len(p.waiting) > 0 {
		m.fetchProducerIDsLater(c)
	}
}
