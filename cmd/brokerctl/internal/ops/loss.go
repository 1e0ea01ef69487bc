package ops

import (
	"context"
	"fmt"
	"strings"

	"github.com/windtunnel/windtunnel/internal/lists"
	"github.com/windtunnel/windtunnel/internal/plural"
)

// Loss is what a change of one topic, group, broker or transaction destroys. Every method of Session that can
// destroy data works out its losses first, and sends the change only after the session's Confirm has accepted them.
type Loss struct {
	// Name is what the operator repeats to confirm the loss.
	Name string
	// Action names the change, such as: deleting topic "orders".
	Action  string
	Effects []Effect
	// DestroysState is set if the change destroys what the brokers keep in an internal topic.
	DestroysState bool
}

// Effect is one consequence of a change, in whole sentences.
type Effect struct {
	// What stays the same while clients write and read, so it identifies what an operator has confirmed.
	What string
	// Amount says how much data the effect concerns at the moment. It may be empty.
	Amount string
}

func (e Effect) String() string { return strings.TrimSpace(e.What + " " + e.Amount) }

// Confirm shows losses to the operator, and returns an error unless the operator accepts all of them.
type Confirm func(losses []Loss) error

// confirm lets a change go ahead if it loses nothing, or if the operator accepts what it loses.
func (s *Session) confirm(losses ...Loss) error {
	losses = lists.Filter(losses, func(l Loss) bool { return len(l.Effects) > 0 })
	if len(losses) == 0 {
		return nil
	}
	if s.askOperator == nil {
		panic("ops: a session without a Confirm must not destroy data")
	}
	return s.askOperator(losses)
}

// countingShare is the part of the timeout that counting may take. A partition without a leader must not prevent a change.
const countingShare = 4

// count returns the sentence that amount writes, or says that the amount is unknown.
func (s *Session) count(amount func(*Session) (string, error)) string {
	ctx, cancel := context.WithTimeout(s.ctx, s.client.Timeout()/countingShare)
	defer cancel()
	text, err := amount(NewSession(ctx, s.client, nil))
	if err != nil {
		return "The cluster did not report how many records that concerns."
	}
	return text
}

// namesMax bounds the names in one sentence.
const namesMax = 10

// nameList writes the first names, and counts the others.
func nameList(names []string) string {
	if len(names) <= namesMax {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %s more", strings.Join(names[:namesMax], ", "), plural.Number(int64(len(names)-namesMax)))
}
