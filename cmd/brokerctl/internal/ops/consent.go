package ops

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// Consent is what an operator agrees to by confirming a loss. The cluster moves on while the operator reads and types,
// so the loss is worked out again before the change is sent, and must still be within the consent.
type Consent struct {
	Action string
	// Limits has an entry for the What of each effect.
	Limits map[string]Limit
}

// Limit is the extent to which an operator accepts one effect.
type Limit struct {
	// Records is the number that was shown, and RecordsMax the largest that needs no new confirmation.
	Records, RecordsMax int64
	// Items is sorted, because it may have every partition of a cluster.
	Items []string
}

func (l Limit) lacks(items []string) []string {
	return lists.Filter(items, func(item string) bool {
		_, found := slices.BinarySearch(l.Items, item)
		return !found
	})
}

// A loss of some records may grow by a tenth, or by a few records, without a new confirmation.
const (
	toleratedShare   = 10
	toleratedRecords = 5
)

// growthFactor lets a change succeed under steady load. If a loss has outgrown one confirmation, the next
// confirmation also covers, and names, this multiple of the growth.
const growthFactor = 3

// Covers reports whether a loss is not materially larger than the one that the operator has confirmed.
func (c Consent) Covers(loss Loss) bool {
	exceeds := func(e Effect) bool {
		limit, wasShown := c.Limits[e.What]
		return !wasShown || e.Amount.Records > limit.RecordsMax || len(limit.lacks(e.Amount.Items)) > 0
	}
	return c.Action == loss.Action && !slices.ContainsFunc(loss.Effects, exceeds)
}

// Renew returns the consent to ask for, and sentences that say how the loss differs from the one that c was given for.
// For a first confirmation, c is the zero Consent and there are no sentences.
func (c Consent) Renew(loss Loss) (renewed Consent, changes []string) {
	renewed = Consent{loss.Action, map[string]Limit{}}
	if c.Action == loss.Action {
		changes = []string{"The loss has changed since it was shown, so it needs a new confirmation."}
	}
	for _, effect := range loss.Effects {
		now := effect.Amount
		limit := Limit{Records: now.Records, Items: slices.Sorted(slices.Values(now.Items))}
		if now.Records > 0 {
			limit.RecordsMax = now.Records + max(now.Records/toleratedShare, toleratedRecords)
		}
		if before, wasShown := c.Limits[effect.What]; wasShown {
			if added := before.lacks(now.Items); len(added) > 0 {
				changes = lists.AppendNew(changes, fmt.Sprintf("It now also concerns %s.", nameList(added)))
			}
			if now.Records > before.RecordsMax {
				limit.RecordsMax = max(limit.RecordsMax, now.Records+growthFactor*(now.Records-before.Records))
				const text = "It has grown from %s to %s. In case clients are still writing, this confirmation covers up to %s."
				grown := fmt.Sprintf(text, plural.Number(before.Records), plural.Of(now.Records, "record"), plural.Number(limit.RecordsMax))
				changes = lists.AppendNew(changes, grown)
			}
		}
		renewed.Limits[effect.What] = limit
	}
	return renewed, changes
}
