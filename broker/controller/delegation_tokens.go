package controller

import (
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/security/sasl"
	"github.com/windtunnel/windtunnel/broker/step"
)

// tokensMax bounds the delegation tokens of a cluster, as aclsMax does entries.
const tokensMax = 100_000

// createDelegationToken is CreateDelegationToken (38, KIP-48): somebody wants a token of their
// own, or with the right to CREATE_TOKENS one of somebody else (KIP-373).
func (t *change) createDelegationToken(req *kmsg.CreateDelegationTokenRequest) kmsg.Response {
	who := t.session.Principal
	token := meta.DelegationToken{Owner: who, Requester: who, Issued: int64(t.c.Wall)}
	if name := req.OwnerPrincipalName; name != nil && *name != "" {
		token.Owner = security.Principal{Name: *name}
		if req.OwnerPrincipalType != nil {
			token.Owner.Type = *req.OwnerPrincipalType
		}
	}
	for _, r := range req.Renewers {
		token.Renewers = append(token.Renewers, security.Principal{Type: r.PrincipalType, Name: r.PrincipalName})
	}
	resp := req.ResponseKind().(*kmsg.CreateDelegationTokenResponse)
	if e := t.checkToken(&token); e != nil {
		resp = refuse(req, e).(*kmsg.CreateDelegationTokenResponse)
	} else {
		token.ID = sasl.NewTokenID(t.uuid())
		lifetime := t.k.cfg.Tokens.MaxLifetimeMillis
		if req.MaxLifetimeMillis > 0 {
			lifetime = min(lifetime, req.MaxLifetimeMillis)
		}
		token.Max = t.wallAfter(lifetime, math.MaxInt64)
		token.Expires = t.wallAfter(t.k.cfg.Tokens.ExpiryMillis, token.Max)
		t.add(&meta.DelegationTokenRecord{DelegationToken: token})
		resp.IssueTimestamp, resp.ExpiryTimestamp, resp.MaxTimestamp = token.Issued, token.Expires, token.Max
		resp.TokenID, resp.HMAC = token.ID, t.k.cfg.Tokens.Secret.HMAC(token.ID)
	}
	resp.PrincipalType, resp.PrincipalName = token.Owner.Type, token.Owner.Name
	resp.TokenRequesterPrincipalType, resp.TokenRequesterPrincipalName = who.Type, who.Name
	return resp
}

// checkToken says why there cannot be such a token, in the order of Kafka's brokers and then of
// its controllers. Its owner must be a user, as its renewers must in Kafka: whoever logs in with it
// is one.
func (t *change) checkToken(token *meta.DelegationToken) *kerr.Error {
	notUser := func(p security.Principal) bool { return p.Type != security.UserType }
	switch {
	case !token.Requester.MayAskForTokens():
		return kerr.DelegationTokenRequestNotAllowed
	case token.Owner != token.Requester && !t.k.gate.May(t.session, acl.CreateTokens, acl.User, token.Owner.String()):
		return kerr.DelegationTokenAuthorizationFailed
	case notUser(token.Owner), slices.ContainsFunc(token.Renewers, notUser):
		return kerr.InvalidPrincipalType
	case t.k.cfg.Tokens.Secret == "":
		return kerr.DelegationTokenAuthDisabled
	case len(t.image.Tokens) >= tokensMax:
		return kerr.PolicyViolation
	}
	return nil
}

// wallAfter is some milliseconds from now, but no later than latest.
func (t *change) wallAfter(millis, latest int64) int64 {
	now := int64(t.c.Wall)
	return now + min(millis, latest-now)
}

// renewDelegationToken is RenewDelegationToken (39). Without a period it lasts as long as a new one.
func (t *change) renewDelegationToken(req *kmsg.RenewDelegationTokenRequest) kmsg.Response {
	token, e := t.findToken(req.HMAC)
	switch {
	case e != nil:
		return refuse(req, e)
	case t.ended(token):
		return refuse(req, kerr.DelegationTokenExpired)
	case !token.HeldBy(t.session.Principal):
		return refuse(req, kerr.DelegationTokenOwnerMismatch)
	}
	period := t.k.cfg.Tokens.ExpiryMillis
	if req.RenewTimeMillis > 0 {
		period = min(period, req.RenewTimeMillis)
	}
	resp := req.ResponseKind().(*kmsg.RenewDelegationTokenResponse)
	resp.ExpiryTimestamp = t.expireAfter(token, period)
	return resp
}

// expireDelegationToken is ExpireDelegationToken (40). A negative period removes the token.
func (t *change) expireDelegationToken(req *kmsg.ExpireDelegationTokenRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.ExpireDelegationTokenResponse)
	token, e := t.findToken(req.HMAC)
	switch {
	case e != nil:
		return refuse(req, e)
	case !token.HeldBy(t.session.Principal):
		return refuse(req, kerr.DelegationTokenOwnerMismatch)
	case req.ExpiryPeriodMillis < 0:
		t.add(&meta.RemoveDelegationTokenRecord{ID: token.ID})
		resp.ExpiryTimestamp = int64(t.c.Wall)
	case t.ended(token):
		return refuse(req, kerr.DelegationTokenExpired)
	default:
		resp.ExpiryTimestamp = t.expireAfter(token, req.ExpiryPeriodMillis)
	}
	return resp
}

func (t *change) expireAfter(token *meta.DelegationToken, period int64) (expires int64) {
	changed := *token
	changed.Expires = t.wallAfter(period, token.Max)
	t.add(&meta.DelegationTokenRecord{DelegationToken: changed})
	return changed.Expires
}

func (t *change) ended(token *meta.DelegationToken) bool { return token.Expires < int64(t.c.Wall) }

// findToken finds the token that has an HMAC.
func (t *change) findToken(mac []byte) (*meta.DelegationToken, *kerr.Error) {
	secret := t.k.cfg.Tokens.Secret
	switch {
	case !t.session.Principal.MayAskForTokens():
		return nil, kerr.DelegationTokenRequestNotAllowed
	case secret == "":
		return nil, kerr.DelegationTokenAuthDisabled
	}
	if token := t.image.Token(secret.ID(mac)); token != nil {
		return token, nil
	}
	return nil, kerr.DelegationTokenNotFound
}

const (
	// tokensPerRoundMax bounds the tokens that are removed at once, tokensPause is the time
	// until the next are.
	tokensPerRoundMax = 1000
	tokensPause       = 100 * time.Millisecond
)

// tokensTimer removes delegation tokens that have ended.
func (k *Controller) tokensTimer(c *step.Context) {
	if k.active == nil {
		return
	}
	t := k.begin(c)
	interval := millis(k.cfg.Tokens.CheckIntervalMillis)
	var records []meta.Record
	for _, token := range t.image.Tokens {
		if !t.ended(token) {
			continue
		}
		if len(records) == tokensPerRoundMax {
			interval = min(interval, tokensPause)
			break
		}
		c.Logf(edge.Info, "controller: delegation token %s of %s has expired", token.ID, token.Owner)
		records = append(records, &meta.RemoveDelegationTokenRecord{ID: token.ID})
	}
	t.add(records...)
	k.setTimer(c, timerTokens, interval)
	k.propose(t)
	k.drive(c)
}
