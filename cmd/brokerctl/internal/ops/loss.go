package ops

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/plural"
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
	// What stays the same while clients write and read, so it identifies the effect that an operator has confirmed.
	What   string
	Amount Amount
}

func (e Effect) String() string { return strings.TrimSpace(e.What + " " + e.Amount.Text) }

// Amount is how much data an effect concerns at the moment.
type Amount struct {
	// Text says it to the operator. It may be empty.
	Text    string
	Records int64
	// Items are the partitions, groups and other things that are concerned, such as: group "billing".
	Items []string
}

func (a Amount) plus(b Amount) Amount {
	return Amount{strings.TrimSpace(a.Text + " " + b.Text), a.Records + b.Records, slices.Concat(a.Items, b.Items)}
}

// itemsOf names things of one kind for Amount.Items.
func itemsOf(kind string, names ...string) (items []string) {
	for _, name := range names {
		items = append(items, fmt.Sprintf("%s %q", kind, name))
	}
	return items
}

// Confirm shows losses to the operator, and returns an error unless the operator accepts all of them.
// If it has waited for the operator, it returns ErrCheckAgain, and is then called with the current losses.
type Confirm func(losses []Loss) error

// ErrCheckAgain reports that the operator has accepted losses which may be out of date by now.
var ErrCheckAgain = errors.New("the losses must be worked out again")

// confirm lets a change go ahead if it loses nothing, or if the operator accepts what it loses.
// assess may be called several times, and must read the cluster each time.
func (s *Session) confirm(assess func() ([]Loss, error)) error {
	for {
		losses, err := assess()
		losses = lists.Filter(losses, func(l Loss) bool { return len(l.Effects) > 0 })
		if err != nil || len(losses) == 0 {
			return err
		}
		if s.askOperator == nil {
			panic("ops: a session without a Confirm must not destroy data")
		}
		if err := s.askOperator(losses); !errors.Is(err, ErrCheckAgain) {
			return err
		}
		// kadm reads topics from the client's cache, which this request renews.
		if _, err := kmsg.NewPtrMetadataRequest().RequestWith(s.ctx, s.client); err != nil {
			return err
		}
	}
}

// countingShare is the part of the timeout that counting may take. A partition without a leader must not prevent a change.
const countingShare = 4

// counting returns a session that only reads, and gives up early.
func (s *Session) counting() (*Session, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(s.ctx, s.client.Timeout()/countingShare)
	return NewSession(ctx, s.client, nil), cancel
}

// count returns what a counter finds in some topics, or says that the amount is unknown.
func (s *Session) count(counter func(*Session, []string) (Amount, error), topics ...string) Amount {
	limited, cancel := s.counting()
	defer cancel()
	amount, err := counter(limited, topics)
	if err != nil {
		return Amount{Text: "The cluster did not report how many records that concerns.", Items: []string{unknownRecords}}
	}
	return amount
}

// The items of an amount that could not be read.
const (
	unknownRecords = "an unknown number of records"
	unknownGroups  = "unknown groups"
)

// namesMax bounds the names in one sentence.
const namesMax = 10

// nameList writes the first names, and counts the others.
func nameList(names []string) string {
	if len(names) <= namesMax {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %s more", strings.Join(names[:namesMax], ", "), plural.Number(int64(len(names)-namesMax)))
}
