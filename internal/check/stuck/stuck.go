// Package stuck owns the rule by which outside clients count as stuck: under simrun exec, in a test's cluster and in a load
// test. They are stuck if their Patience runs out while a partition is Unfinished. The package observes nothing itself.
package stuck

import "time"

// Patience bounds a wait for clients that have work left.
type Patience struct {
	Settle   time.Duration
	Advanced time.Time // when the work last got further
	Excused  time.Time // when the clients last had to wait for something else, such as a fault or a session
	Active   time.Time // when they last did anything; zero if that does not count
}

// busyFactor is how many settle times clients may be busy without getting further.
const busyFactor = 2

// Since is when the clients began to get no further by their own fault.
func (p *Patience) Since() time.Time {
	if p.Excused.After(p.Advanced) {
		return p.Excused
	}
	return p.Advanced
}

// Over reports whether the wait must end.
func (p *Patience) Over(now time.Time) bool {
	if now.Sub(p.Active) < p.Settle {
		return now.Sub(p.Since()) >= busyFactor*p.Settle
	}
	return now.Sub(p.Since()) >= p.Settle
}

// Unfinished is what a group has left in a partition at the end of its Patience.
type Unfinished struct {
	Unfetched bool // some records have not reached a consumer
	// OwesCommit is set if the group should have committed by now. A service shows that by the pace of its commits. A test's
	// consumer is too short-lived to have a pace, and owes a commit once it has made any.
	OwesCommit bool
}

// Certain is false for a consumer that has fetched everything and owes no commit. It may be stuck or done: its requests
// are the same.
func (u Unfinished) Certain() bool { return u.Unfetched || u.OwesCommit }
