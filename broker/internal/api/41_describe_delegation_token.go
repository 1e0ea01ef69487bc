package api

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// DescribeDelegationToken (key 41, versions 1 to 3) shows the tokens of some owners, or of all
// if the list is null, with the HMACs that let their owners in (KIP-48). Create- (38), Renew- (39)
// and ExpireDelegationToken (40) are forwarded.
//
// Authorisation: whoever owns a token, may renew it or has asked for it sees it; others need
// DESCRIBE on the token, or DESCRIBE_TOKENS on its owner (KIP-373).

func (s *Server) describeDelegationTokens(c *step.Context, r *conn.Request) {
	var req kmsg.DescribeDelegationTokenRequest
	if !conn.Decode(s.responder, c, r, &req) {
		return
	}
	resp := kmsg.NewPtrDescribeDelegationTokenResponse()
	switch {
	case !r.Session.Principal.MayAskForTokens():
		resp.ErrorCode = errcode.DelegationTokenRequestNotAllowed
	case s.tokens == "":
		resp.ErrorCode = errcode.DelegationTokenAuthDisabled
	default:
		for _, t := range s.image.Tokens {
			if asksFor(req.Owners, t) && s.maySee(r.Session, t) {
				resp.TokenDetails = append(resp.TokenDetails, s.tokenDetail(t))
			}
		}
	}
	s.responder.Respond(c, r.ID, resp)
}

// asksFor: as in Kafka an owner stands for whoever the token concerns.
func asksFor(owners []kmsg.DescribeDelegationTokenRequestOwner, t *meta.DelegationToken) bool {
	return owners == nil || slices.ContainsFunc(owners, func(o kmsg.DescribeDelegationTokenRequestOwner) bool {
		return t.Concerns(security.Principal{Type: o.PrincipalType, Name: o.PrincipalName})
	})
}

func (s *Server) maySee(who *security.Session, t *meta.DelegationToken) bool {
	return t.Concerns(who.Principal) || s.gate.May(who, acl.Describe, acl.DelegationToken, t.ID) ||
		s.gate.May(who, acl.DescribeTokens, acl.User, t.Owner.String())
}

func (s *Server) tokenDetail(t *meta.DelegationToken) kmsg.DescribeDelegationTokenResponseTokenDetail {
	out := kmsg.NewDescribeDelegationTokenResponseTokenDetail()
	out.PrincipalType, out.PrincipalName = t.Owner.Type, t.Owner.Name
	out.TokenRequesterPrincipalType, out.TokenRequesterPrincipalName = t.Requester.Type, t.Requester.Name
	out.IssueTimestamp, out.ExpiryTimestamp, out.MaxTimestamp = t.Issued, t.Expires, t.Max
	out.TokenID, out.HMAC = t.ID, s.tokens.HMAC(t.ID)
	for _, p := range t.Renewers {
		renewer := kmsg.NewDescribeDelegationTokenResponseTokenDetailRenewer()
		renewer.PrincipalType, renewer.PrincipalName = p.Type, p.Name
		out.Renewers = append(out.Renewers, renewer)
	}
	return out
}
