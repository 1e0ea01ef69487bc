package live

import (
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/internal/check/failure"
)

// Failure makes chosen requests of the clients fail with a chosen error.
type Failure = failure.Failure

// UntilHealed is the Times of a failure without a limit.
const UntilHealed = failure.UntilHealed

// armedFailure counts the requests that a rule has failed.
type armedFailure struct {
	*failure.Rule
	hits int
}

// Fail arms a failure.
func (c *Cluster) Fail(f Failure) (*Event, error) {
	c.lock()
	defer c.unlock()
	if c.phase != serving {
		return nil, errNotServing
	}
	valid, err := f.Validate(len(c.addrs))
	if err != nil {
		return nil, err
	}
	e := &Event{cluster: c, failure: &armedFailure{Rule: valid}, text: valid.Describe()}
	c.armed = append(c.armed, e)
	c.register(e)
	return e, nil
}

// failuresOf returns the armed failures that may be meant for a request.
func (c *Cluster) failuresOf(x *conn, k *call, passes bool) (events []*Event) {
	for _, e := range c.armed {
		f := e.failure
		switch {
		case f == nil || f.Key.Int16() != k.header.Key || f.Passes() != passes:
		case f.ClientID != "" && f.ClientID != k.header.ClientID:
		case f.Broker != 0 && int(f.Broker) != x.broker+1:
		default:
			events = append(events, e)
		}
	}
	return events
}

// countMatch counts a request that a failure matches, and reports whether it is to fail.
func (c *Cluster) countMatch(e *Event) bool {
	f := e.failure
	if f.Skip > 0 {
		f.Skip--
		return false
	}
	f.hits++
	if f.hits == f.Times {
		c.disarm(e)
	}
	return true
}

func (c *Cluster) selection(f *armedFailure) failure.Selection {
	s := failure.Selection{Rule: f.Rule}
	if t := c.sim.Image().Topic(f.Topic); t != nil {
		s.TopicID = t.ID
	}
	return s
}

// failRequest takes the parts that are to fail out of a request, and returns the frame for the broker. It returns nil
// if a request without a response has failed.
func (c *Cluster) failRequest(x *conn, k *call, frame []byte) []byte {
	for _, e := range c.failuresOf(x, k, false) {
		req := k.request()
		refusal, rest := c.selection(e.failure).Refuse(req, k.request())
		if refusal == nil || !c.countMatch(e) {
			continue
		}
		if !expectsResponse(req) {
			return nil
		}
		k.refusal = refusal
		return wire.AppendRequest(nil, k.header.CorrelationID, k.header.ClientID, rest)
	}
	return frame
}

// failResponse returns a response with the errors of the failures.
func (c *Cluster) failResponse(x *conn, k *call, frame []byte) []byte {
	if k.refusal != nil {
		return wire.AppendResponse(nil, k.header.CorrelationID, k.refusal.Response(k.response(frame)))
	}
	for _, e := range c.failuresOf(x, k, true) {
		req, resp := k.request(), k.response(frame)
		if req != nil && resp != nil && c.selection(e.failure).Overwrite(req, resp) && c.countMatch(e) {
			return wire.AppendResponse(nil, k.header.CorrelationID, resp)
		}
	}
	return frame
}
