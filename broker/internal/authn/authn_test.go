package authn

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/security/jwt"
	"github.com/windtunnel/windtunnel/broker/security/sasl"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
)

// Goal: a session lasts as long as what was proved, and no longer than the listener
// lets it. Method: tokens that end soon, have ended, end in the year 9999, as those do
// that are meant for ever, or at the end of all numbers.
func TestSessionsEndWithWhatWasProved(t *testing.T) {
	const now, year9999 = 1_800_000_000_000, 253_402_300_799_000
	for _, c := range []struct {
		expires, reauth int64
		want            time.Duration
		endless         bool
	}{
		{0, 0, 0, true},
		{0, 60_000, time.Minute, false},
		{now + 5_000, 0, 5 * time.Second, false},
		{now + 5_000, 60_000, 5 * time.Second, false},
		{now - 1, 0, 0, false},
		{year9999, 60_000, time.Minute, false},
		{year9999, 0, math.MaxInt64, true},
		{math.MaxInt64, 0, math.MaxInt64, true},
		{0, math.MaxInt64, math.MaxInt64, true},
	} {
		p := &peer{listener: &Listener{}}
		p.listener.Sasl.MaxReauthMillis = c.reauth
		s := security.NewSession(security.Anonymous, "client")
		ctx := step.Context{Now: 7, Wall: now, Out: &edge.Effects{}}
		got := new(Authenticator).admit(&ctx, p, s, &sasl.Result{Done: true, Name: "alice", ExpiresMillis: c.expires})
		until := clock.Instant(7).Add(c.want)
		if c.endless {
			until = clock.Never
		}
		if got != c.want || s.ExpiresAt != until {
			t.Errorf("a token until %d with connections.max.reauth.ms=%d: %v, until %v; want %v until %v",
				c.expires, c.reauth, got, s.ExpiresAt, c.want, until)
		}
	}
}

// Goal: as in Kafka 4.4, OAUTHBEARER needs an expected audience and an expected issuer, and each has its own opt-out.
func TestOAuthNeedsAudienceAndIssuer(t *testing.T) {
	for _, c := range []struct {
		settings config.Sasl
		missing  string
	}{
		{config.Sasl{}, "audience issuer"},
		{config.Sasl{ExpectedAudience: config.Words{"kafka"}, AllowsAnyAudience: true}, "issuer"},
		{config.Sasl{ExpectedIssuer: "idp", AllowsAnyIssuer: true}, "audience"},
		{config.Sasl{ExpectedAudience: config.Words{"kafka"}, ExpectedIssuer: "idp"}, ""},
		{config.Sasl{AllowsAnyAudience: true, AllowsAnyIssuer: true}, ""},
	} {
		c.settings.EnabledMechanisms, c.settings.Keys.KeySet = config.Words{sasl.OAuthBearer}, new(jwt.KeySet)
		err := Check("CLIENT", &c.settings)
		for _, claim := range []string{"audience", "issuer"} {
			if strings.Contains(fmt.Sprint(err), "set sasl.oauthbearer.expected."+claim) != strings.Contains(c.missing, claim) {
				t.Errorf("with %q missing: %v", c.missing, err)
			}
		}
	}
}
