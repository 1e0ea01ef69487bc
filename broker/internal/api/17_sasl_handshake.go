package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/step"
)

// SaslHandshake (key 17, versions 0 and 1) and SaslAuthenticate (key 36, versions 0 to
// 2) are package authn's on a SASL listener. What comes here has come to a
// listener where there is nothing to prove.

func (s *Server) saslHandshake(c *step.Context, r *conn.Request) {
	resp := kmsg.NewPtrSASLHandshakeResponse()
	resp.ErrorCode = errcode.IllegalSaslState
	s.responder.Respond(c, r.ID, resp)
}

func (s *Server) saslAuthenticate(c *step.Context, r *conn.Request) {
	resp := kmsg.NewPtrSASLAuthenticateResponse()
	resp.ErrorCode = errcode.IllegalSaslState
	resp.ErrorMessage = kmsg.StringPtr("the listener does not use SASL authentication")
	s.responder.Respond(c, r.ID, resp)
}
