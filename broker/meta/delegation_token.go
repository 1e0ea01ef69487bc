package meta

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/internal/security"
)

// DelegationToken lets whoever has it log in as its owner (KIP-48). Its times are
// milliseconds since the epoch.
type DelegationToken struct {
	ID        string
	Owner     security.Principal
	Requester security.Principal   // who has asked for it (KIP-373)
	Renewers  []security.Principal // who may renew it besides its owner
	Issued    int64
	Expires   int64 // unless it is renewed
	Max       int64 // no renewal goes beyond
}

// HeldBy tells whether somebody owns the token or may renew it; both may end it.
func (t *DelegationToken) HeldBy(who security.Principal) bool {
	return t.Owner == who || slices.Contains(t.Renewers, who)
}

// Concerns tells whether the token is somebody's in any way.
func (t *DelegationToken) Concerns(who security.Principal) bool {
	return t.Requester == who || t.HeldBy(who)
}

// DelegationTokenRecord adds a delegation token, or replaces the one of the same id.
type DelegationTokenRecord struct{ DelegationToken }

// RemoveDelegationTokenRecord removes a delegation token.
type RemoveDelegationTokenRecord struct{ ID string }

func (*DelegationTokenRecord) recordType() recordType       { return typeDelegationToken }
func (*RemoveDelegationTokenRecord) recordType() recordType { return typeRemoveDelegationToken }

func (r *DelegationTokenRecord) encode(e *encoder) {
	e.str(r.ID)
	e.principal(r.Owner)
	e.principal(r.Requester)
	e.uv(uint64(len(r.Renewers)))
	for _, p := range r.Renewers {
		e.principal(p)
	}
	e.i64(r.Issued)
	e.i64(r.Expires)
	e.i64(r.Max)
}

func (r *DelegationTokenRecord) decode(d *decoder) {
	r.ID, r.Owner, r.Requester = d.str(), d.principal(), d.principal()
	for n := d.count(principalBytesMin); n > 0 && d.err == nil; n-- {
		r.Renewers = append(r.Renewers, d.principal())
	}
	r.Issued, r.Expires, r.Max = d.i64(), d.i64(), d.i64()
}

func (r *RemoveDelegationTokenRecord) encode(e *encoder) { e.str(r.ID) }
func (r *RemoveDelegationTokenRecord) decode(d *decoder) { r.ID = d.str() }

// principalBytesMin is a principal with empty strings.
const principalBytesMin = 1 + 1

func (e *encoder) principal(p security.Principal) { e.str(p.Type); e.str(p.Name) }
func (d *decoder) principal() security.Principal {
	return security.Principal{Type: d.str(), Name: d.str()}
}

func (a *applier) setToken(t *DelegationToken) {
	own(&a.m.Tokens, &a.tokensOwned)
	i, ok := a.m.token(t.ID)
	if ok {
		a.m.Tokens[i] = t
		return
	}
	a.m.Tokens = slices.Insert(a.m.Tokens, i, t)
}

func (a *applier) removeToken(id string) {
	i, ok := a.m.token(id)
	if !ok {
		panic(fmt.Sprintf("meta: remove delegation token: there is no %q", id))
	}
	own(&a.m.Tokens, &a.tokensOwned)
	a.m.Tokens = slices.Delete(a.m.Tokens, i, i+1)
}

func (m *Image) token(id string) (int, bool) {
	return slices.BinarySearchFunc(m.Tokens, id, func(t *DelegationToken, id string) int { return strings.Compare(t.ID, id) })
}

// Token finds a delegation token by its id, or nil.
func (m *Image) Token(id string) *DelegationToken {
	if i, ok := m.token(id); ok {
		return m.Tokens[i]
	}
	return nil
}

func equalToken(a, b *DelegationToken) bool {
	return a == b || a.ID == b.ID && a.Owner == b.Owner && a.Requester == b.Requester && slices.Equal(a.Renewers, b.Renewers) &&
		a.Issued == b.Issued && a.Expires == b.Expires && a.Max == b.Max
}
