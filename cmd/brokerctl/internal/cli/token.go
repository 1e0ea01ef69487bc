package cli

import (
	"context"
	"encoding/base64"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/problem"
	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
)

func (a *App) tokenCommand() *cobra.Command {
	return group("token", "Look after delegation tokens, by which others log in as a user",
		a.shows(a.tokenListCommand(), "token list", tokenList{}),
		a.shows(a.tokenCreateCommand(), "token create", tokenRow{}),
		a.shows(a.tokenRenewCommand(), "token renew", tokenEnd{}),
		a.shows(a.tokenExpireCommand(), "token expire", tokenEnd{}))
}

type tokenRow struct {
	ID        string       `json:"id" head:"TOKEN" doc:"the token's id, which is the user name to log in with"`
	Owner     string       `json:"owner" head:"OWNER" doc:"as whom one logs in, such as User:alice"`
	Expires   show.Instant `json:"expires" head:"EXPIRES" doc:"when it ends unless it is renewed"`
	Max       show.Instant `json:"max" head:"AT LATEST" wide:"yes" doc:"when it ends however often it is renewed"`
	Issued    show.Instant `json:"issued" head:"ISSUED" wide:"yes" doc:"when it was made"`
	Requester string       `json:"requester" head:"REQUESTER" wide:"yes" doc:"who has asked for it"`
	Renewers  show.Names   `json:"renewers" head:"RENEWERS" wide:"yes" doc:"who may renew and end it besides the owner"`
	Password  string       `json:"password" doc:"the password to log in with: the token's HMAC in base64"`
}

func (r tokenRow) Text(t *show.Text) {
	t.Line("whoever logs in with it is %s, until %s", r.Owner, r.Expires)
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
	t.Table(l.Tokens, "no token; brokerctl token create makes one")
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
				list.Tokens = append(list.Tokens, tokenRowOf(&tokens[i]))
			}
			sortBy(list.Tokens, func(r tokenRow) string { return r.Owner + "\x00" + r.ID })
			return s.show(list)
		}),
	}
	cmd.Flags().StringSliceVar(&owners, "owner", nil, "`user,...` who own or may renew them; without it all")
	return cmd
}

func (a *App) tokenCreateCommand() *cobra.Command {
	var owner string
	var renewers []string
	var lifetime durationFlag
	cmd := &cobra.Command{
		Use: "create", Short: "Create a delegation token", Args: exactly(),
		Long: "Create a delegation token: whoever has it logs in as its owner, by SCRAM with\n" +
			"--sasl-delegation-token or, in Java, tokenauth=\"true\". One needs a password or a\ncertificate to make one.",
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
	cmd.Flags().StringVar(&owner, "owner", "", "`user` whose token it is; without it you")
	cmd.Flags().StringSliceVar(&renewers, "renewer", nil, "`user,...` who may renew and end it besides its owner")
	cmd.Flags().Var(&lifetime, "max-lifetime", "how long it can last, however often it is renewed; without it as long as the brokers allow")
	return cmd
}

type tokenEnd struct {
	ID      string       `json:"id" doc:"the token's id"`
	Expires show.Instant `json:"expires" doc:"when it ends, or has ended"`
	ended   bool
}

func (v tokenEnd) Text(t *show.Text) {
	if v.ended {
		t.Line("%s: nobody logs in with it any more", v.ID)
		return
	}
	t.Line("%s: lasts until %s", v.ID, v.Expires)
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
	cmd.Flags().Var(&period, "for", "how long it lasts from now on; without it as long as the brokers allow")
	return cmd
}

func (a *App) tokenExpireCommand() *cobra.Command {
	var period durationFlag
	cmd := &cobra.Command{
		Use: "expire TOKEN", Short: "End a delegation token", Args: exactly("TOKEN"), ValidArgsFunction: first(a.completeTokens),
		Long: "End a delegation token, at once or in a while. Sessions that were begun with it go on\nuntil it would have ended.",
		RunE: a.connected(func(s *session, args []string) error {
			end, err := s.moveTokenEnd("expire", args[0], &period, s.admin.ExpireDelegationToken)
			if err != nil {
				return err
			}
			return s.show(tokenEnd{ID: args[0], Expires: end, ended: !period.given})
		}),
	}
	cmd.Flags().Var(&period, "in", "when; without it at once")
	return cmd
}
