package api

import (
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/clock"
)

// Requests that change metadata, or that only the controller can answer, are
// forwarded to the active one (KIP-590): the table in server.go says which. They travel in
// an Envelope (58) together with who the client is. A controller that is not active closes
// the connection of a forwarded request, and the next one is tried until the request's time
// has passed.

const (
	forwardBackoff = 100 * time.Millisecond
	// maxForwards bounds the forwarded requests of one broker in flight.
	maxForwards = 256

	tokenForward      uint8 = 1 // a client's request
	tokenCreateTopic  uint8 = 2 // automatic creation of a topic
	tokenCreateFor    uint8 = 3 // the same on behalf of a client
	timerForwardAgain uint8 = 1
)

type forward struct {
	request      conn.RequestID
	key, version int16
	envelope     []byte // the encoded Envelope that holds the request
	deadline     clock.Instant
	refused      []refusedConfig // of 33 and 44: what this broker adds to the answer
}

// forward passes a request on as it came. Authorisation is the controller's, for
// the client's principal.
func (s *Server) forward(c *step.Context, r *conn.Request) {
	s.forwardBody(c, r, r.Body, nil)
}

func (s *Server) forwardBody(c *step.Context, r *conn.Request, body []byte, refused []refusedConfig) {
	if len(s.forwards) >= maxForwards {
		conn.Refuse(s.responder, c, r, "%d requests are already being forwarded", maxForwards)
		return
	}
	s.nextToken++
	s.forwards[s.nextToken] = &forward{
		request: r.ID, key: r.Key, version: r.Version, envelope: envelope(r, body), refused: refused,
		deadline: c.Now.Add(time.Duration(s.cfg.RequestTimeoutMillis) * time.Millisecond),
	}
	s.sendForward(c, s.nextToken)
}

// envelope encloses a request as a client sent it, but for its body.
func envelope(r *conn.Request, body []byte) []byte {
	header := wire.RequestHeader{Key: r.Key, Version: r.Version, CorrelationID: r.CorrelationID, ClientID: r.ClientID, HasClientID: true}
	out := kmsg.NewPtrEnvelopeRequest()
	out.RequestData = append(wire.AppendRequestHeader(nil, &header, wire.IsFlexible(r.Key, r.Version)), body...)
	out.RequestPrincipal = security.AppendPrincipal(nil, r.Session.Principal)
	out.ClientHostAddress = []byte(r.Session.Host)
	return out.AppendTo(nil)
}

func (s *Server) sendForward(c *step.Context, token uint64) {
	f := s.forwards[token]
	if f == nil {
		return
	}
	if c.Now >= f.deadline {
		delete(s.forwards, token)
		s.responder.Disconnect(c, f.request)
		return
	}
	s.sender.Send(c, caller.Call{
		To: caller.ActiveController, Channel: caller.ChannelForward, Key: int16(kmsg.Envelope),
		Body: f.envelope, Token: edge.Token{Owner: step.OwnerForward, Kind: tokenForward, B: token},
		Timeout: f.deadline.Sub(c.Now),
	})
}

// Reply takes the answers of the controller to what this package has sent.
func (s *Server) Reply(c *step.Context, r *caller.Reply) {
	if r.Status != caller.OK {
		s.controllers.ControllerFailed(r.From)
	}
	switch r.Token.Kind {
	case tokenForward:
		s.forwarded(c, r)
	case tokenCreateTopic, tokenCreateFor:
		s.topicCreated(c, r)
	}
}

// Timer sends a forwarded request again.
func (s *Server) Timer(c *step.Context, id timer.ID) { s.sendForward(c, id.B) }

func (s *Server) forwarded(c *step.Context, r *caller.Reply) {
	f := s.forwards[r.Token.B]
	if f == nil {
		return
	}
	body, err := f.open(r)
	if errors.Is(err, kerr.NotController) {
		s.controllers.ControllerFailed(r.From)
		c.Timers.Set(timer.ID{Owner: step.OwnerForward, Kind: timerForwardAgain, B: r.Token.B}, c.Now.Add(forwardBackoff))
		return
	}
	delete(s.forwards, r.Token.B)
	if err != nil {
		// It is this node that may not forward, or that does not understand: the
		// client can do nothing about it.
		c.Logf(edge.Error, "forward %s to controller %d: %v", kmsg.NameForKey(f.key), r.From, err)
		s.responder.Disconnect(c, f.request)
		return
	}
	s.throttleMutation(c, f, body)
	if len(f.refused) > 0 {
		s.alteredReply(c, f, body)
		return
	}
	head := s.responder.ResponseHead(f.request, c.Out.Head())
	s.responder.RespondEncoded(c, f.request, edge.Send{Head: append(head, body...)})
}

// open takes the response out of its envelope. NOT_CONTROLLER says that there is none:
// another controller has to be asked.
func (f *forward) open(r *caller.Reply) (body []byte, err error) {
	if r.Status != caller.OK {
		return nil, kerr.NotController
	}
	resp := kmsg.NewPtrEnvelopeResponse()
	resp.SetVersion(r.Version)
	if err := resp.ReadFrom(r.Body); err != nil {
		return nil, fmt.Errorf("malformed envelope: %w", err)
	}
	if err := kerr.ErrorForCode(resp.ErrorCode); err != nil {
		return nil, fmt.Errorf("the envelope was rejected: %w", err)
	}
	_, body, err = wire.ParseResponseHeader(resp.ResponseData, f.key, f.version)
	return body, err
}
