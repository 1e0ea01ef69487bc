package cli

import (
	"context"
	"encoding/base64"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

func (a *App) tokenCommand() *cobra.Command {
	return group("token", "Manage delegation tokens",
		a.shows(a.tokenListCommand(), "token list", tokenList{}),
		a.shows(a.tokenCreateCommand(), "token create", tokenRow{}),
		a.shows(a.tokenRenewCommand(), "token renew", tokenEnd{}),
		a.shows(a.tokenExpireCommand(), "token expire", tokenEnd{}))
}

type tokenRow struct {
	ID        string       `json:"id" head:"TOKEN" doc:"the token's id, which is the user name to log in with"`
	Owner     string       `json:"owner" head:"OWNER" doc:"the principal that the token authenticates as, such as User:alice"`
	Expires   show.Instant `json:"expires" head:"EXPIRES" doc:"when it expires unless it is renewed"`
	Max       show.Instant `json:"max" head:"AT LATEST" wide:"yes" doc:"the latest expiry that renewals can reach"`
	Issued    show.Instant `json:"issued" head:"ISSUED" wide:"yes" doc:"when it was created"`
	Requester string       `json:"requester" head:"REQUESTER" wide:"yes" doc:"the principal that requested it"`
	Renewers  show.Names   `json:"renewers" head:"RENEWERS" wide:"yes" doc:"the principals that may renew and expire it, besides the owner"`
	Password  string       `json:"password" doc:"the password to log in with: the token's HMAC in base64; (hidden) except in token create"`
}

func (r tokenRow) Text(t *show.Text) {
	t.Line("it authenticates as %s until %s", r.Owner, r.Expires)
	t.Line("token:    %s", r.ID)
	t.Line("password: %s", r.Password)
}

func tokenRowOf(token *kadm.DelegationToken) tokenRow {
	row := tokenRow{
		ID: token.TokenID, Owner: principalText(token.Owner), Requester: principalText(token.TokenRequesterPrincipal),
		Issued: show.Instant(token.IssueTimestamp.UnixMilli()), Expires: show.Instant(token.ExpiryTimestamp.UnixMilli()), Max: show.Instant(token.MaxTimestamp.UnixMilli()),
		Password: base64.StdEncoding.EncodeToString(token.HMAC),
	}
	for _, renewer := range token.Renewers {
		row.Renewers = append(row.Renewers, principalText(renewer))
	}
	return row
}

func principalText(p kadm.Principal) string { return p.Type + ":" + p.Name }

// users reads alice or User:alice.
func users(names []string) (out []kadm.Principal) {
	for _, name := range principals(names) {
		kind, name, _ := strings.Cut(name, ":")
		out = append(out, kadm.Principal{Type: kind, Name: name})
	}
	return out
}

type tokenList struct {
	Tokens []tokenRow `json:"tokens" doc:"the tokens that you may see, by owner"`
}

func (l tokenList) Text(t *show.Text) {
	t.Table(l.Tokens, "no token; brokerctl token create creates one")
}

func (a *App) tokenListCommand() *cobra.Command {
	var owners []string
	cmd := &cobra.Command{
		Use: "list", Short: "List delegation tokens", Args: exactly(),
		RunE: a.connected(func(s *session, _ []string) error {
			tokens, err := s.admin.DescribeDelegationTokens(s.ctx, users(owners)...)
			if err != nil {
				return ops.Refusal("list tokens", err, "")
			}
			list := tokenList{Tokens: []tokenRow{}}
			for i := range tokens {
				row := tokenRowOf(&tokens[i])
				row.Password = "(hidden)"
				list.Tokens = append(list.Tokens, row)
			}
			sortBy(list.Tokens, func(r tokenRow) string { return r.Owner + "\x00" + r.ID })
			return s.show(list)
		}),
	}
	cmd.Flags().StringSliceVar(&owners, "owner", nil, "only tokens that these `users` own or may renew; the default is all")
	return cmd
}

func (a *App) tokenCreateCommand() *cobra.Command {
	var owner string
	var renewers []string
	var lifetime durationFlag
	cmd := &cobra.Command{
		Use: "create", Short: "Create a delegation token", Args: exactly(),
		Long: "Create a delegation token. A client that has it authenticates as the token's owner, by\nSCRAM with " +
			"--sasl-delegation-token or, in Java, tokenauth=\"true\". To create one you\nmust be authenticated with a password or a certificate.",
		Example: "  brokerctl token create --max-lifetime 36h\n  brokerctl token create --owner alice --renewer scheduler",
		RunE: a.connected(func(s *session, _ []string) error {
			wanted := kadm.CreateDelegationToken{Renewers: users(renewers), MaxLifetime: -time.Millisecond}
			if owner != "" {
				wanted.Owner = &users([]string{owner})[0]
			}
			if lifetime.given {
				wanted.MaxLifetime = lifetime.duration
			}
			token, err := s.admin.CreateDelegationToken(s.ctx, wanted)
			if err != nil {
				return ops.Refusal("create token", err, "")
			}
			return s.show(tokenRowOf(&token))
		}),
	}
	cmd.Flags().SortFlags = false
	cmd.Flags().StringVar(&owner, "owner", "", "`user` that owns the token; the default is you")
	cmd.Flags().StringSliceVar(&renewers, "renewer", nil, "`users` that may renew and expire it, besides its owner")
	cmd.Flags().Var(&lifetime, "max-lifetime", "its longest lifetime, including renewals; the default is the brokers' maximum")
	return cmd
}

type tokenEnd struct {
	ID      string       `json:"id" doc:"the token's id"`
	Expires show.Instant `json:"expires" doc:"when it expires or expired"`
	ended   bool
}

func (v tokenEnd) Text(t *show.Text) {
	if v.ended {
		t.Line("%s: expired", v.ID)
		return
	}
	t.Line("%s: valid until %s", v.ID, v.Expires)
}

// tokenPassword finds what Kafka knows a token by.
func (s *session) tokenPassword(id string) ([]byte, error) {
	tokens, err := s.admin.DescribeDelegationTokens(s.ctx)
	if err != nil {
		return nil, ops.Refusal("find token "+id, err, "")
	}
	for i := range tokens {
		if tokens[i].TokenID == id {
			return tokens[i].HMAC, nil
		}
	}
	return nil, problem.Missing("token %q does not exist, or you may not see it; brokerctl token list shows the others", id)
}

// moveTokenEnd has a token end after a period, or without one when the brokers say, and returns when that is.
func (s *session) moveTokenEnd(verb, id string, period *durationFlag, move func(context.Context, []byte, time.Duration) (time.Time, error)) (show.Instant, error) {
	mac, err := s.tokenPassword(id)
	if err != nil {
		return 0, err
	}
	after := -time.Millisecond
	if period.given {
		after = period.duration
	}
	end, err := move(s.ctx, mac, after)
	if err != nil {
		return 0, ops.Refusal(verb+" token "+id, err, "")
	}
	return show.Instant(end.UnixMilli()), nil
}

func (a *App) tokenRenewCommand() *cobra.Command {
	var period durationFlag
	cmd := &cobra.Command{
		Use: "renew TOKEN", Short: "Renew a delegation token", Args: exactly("TOKEN"), ValidArgsFunction: first(a.completeTokens),
		RunE: a.connected(func(s *session, args []string) error {
			end, err := s.moveTokenEnd("renew", args[0], &period, s.admin.RenewDelegationToken)
			if err != nil {
				return err
			}
			return s.show(tokenEnd{ID: args[0], Expires: end})
		}),
	}
	cmd.Flags().Var(&period, "for", "its lifetime from now; the default is the brokers' maximum")
	return cmd
}

func (a *App) tokenExpireCommand() *cobra.Command {
	var period durationFlag
	cmd := &cobra.Command{
		Use: "expire TOKEN", Short: "Expire a delegation token", Args: exactly("TOKEN"), ValidArgsFunction: first(a.completeTokens),
		Long: "Expire a delegation token, now or after a delay. Sessions that already use it continue\nuntil its original expiry.",
		RunE: a.connected(func(s *session, args []string) error {
			end, err := s.moveTokenEnd("expire", args[0], &period, s.admin.ExpireDelegationToken)
			if err != nil {
				return err
			}
			return s.show(tokenEnd{ID: args[0], Expires: end, ended: !period.given})
		}),
	}
	cmd.Flags().Var(&period, "in", "the delay; the default is none")
	return cmd
}
