package reports

import "strings"

// Account says what became of the records in the topics of one group. Every record counts once:
//
//	Acked + Unacked = Delivered + Skipped + Unread + Lost + Aborted + Compacted + Unverified
type Account struct {
	Acked int64 `json:"acked"`
	// Unacked counts what the log holds without an acknowledgement: sends of unknown outcome, and duplicates.
	Unacked   int64 `json:"unacked"`
	Delivered int64 `json:"delivered"` // at least once, and not lost afterwards
	Skipped   int64 `json:"skipped"`
	Unread    int64 `json:"unread"`
	Lost      int64 `json:"lost"`
	Aborted   int64 `json:"aborted"`
	Compacted int64 `json:"compacted"`
	// Unverified counts acknowledged records that may be lost: the final read could not look for them.
	Unverified int64 `json:"unverified"`
}

// Outcomes is the right side of the account.
func (a *Account) Outcomes() int64 {
	return a.Delivered + a.Skipped + a.Unread + a.Lost + a.Aborted + a.Compacted + a.Unverified
}

// Add adds another account to this one.
func (a *Account) Add(b Account) {
	a.Acked, a.Unacked, a.Delivered = a.Acked+b.Acked, a.Unacked+b.Unacked, a.Delivered+b.Delivered
	a.Skipped, a.Unread, a.Lost = a.Skipped+b.Skipped, a.Unread+b.Unread, a.Lost+b.Lost
	a.Aborted, a.Compacted, a.Unverified = a.Aborted+b.Aborted, a.Compacted+b.Compacted, a.Unverified+b.Unverified
}

// allDelivered reports whether the group received exactly the acknowledged records.
func (a *Account) allDelivered() bool { return a.Unacked == 0 && a.Delivered == a.Acked }

// equation is the account without the terms that are 0: "900 acked = 800 delivered + 100 skipped".
func (a *Account) equation() string {
	left, right := count(a.Acked)+" acked", []string{count(a.Delivered) + " delivered"}
	if a.Unacked != 0 {
		left += " + " + count(a.Unacked) + " stored without an ack"
	}
	for _, term := range []struct {
		records int64
		name    string
	}{{a.Skipped, "skipped"}, {a.Unread, "unread"}, {a.Lost, "lost"}, {a.Aborted, "aborted"}, {a.Compacted, "compacted"}, {a.Unverified, "unverified"}} {
		if term.records != 0 {
			right = append(right, count(term.records)+" "+term.name)
		}
	}
	return left + " = " + strings.Join(right, " + ")
}
