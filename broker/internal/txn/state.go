package txn

import "fmt"

// State is the state of a transactional id; the values are those of Kafka's log. Legal
// transitions:
//
//	Empty                         -> Empty           a producer begins anew
//	Empty                         -> Ongoing         it adds its first partition
//	Ongoing                       -> Ongoing         it adds another
//	Ongoing                       -> PrepareCommit   EndTxn
//	Ongoing                       -> PrepareAbort    EndTxn, the time is up, or another producer takes the id
//	Empty                         -> PrepareAbort    EndTxn, of a transaction to which nothing was written (KIP-890)
//	PrepareCommit                 -> CompleteCommit  every partition has its marker
//	PrepareAbort                  -> CompleteAbort   the same
//	CompleteCommit, CompleteAbort -> the first three, PrepareAbort  as from Empty
//	Empty and those two           -> Dead            nobody has used the id for long
type State int8

// The states. Dead is in no log: there it is a tombstone. Kafka's eighth,
// PrepareEpochFence, never outlives a step here.
const (
	Empty State = iota
	Ongoing
	PrepareCommit
	PrepareAbort
	CompleteCommit
	CompleteAbort
	Dead
)

var stateNames = [...]string{"Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort", "Dead"}

func (s State) String() string { return stateNames[s] }

// legal[from][to].
var legal = [...][7]bool{
	Empty:          {Empty: true, Ongoing: true, PrepareAbort: true, Dead: true},
	Ongoing:        {Ongoing: true, PrepareCommit: true, PrepareAbort: true},
	PrepareCommit:  {CompleteCommit: true},
	PrepareAbort:   {CompleteAbort: true},
	CompleteCommit: {Empty: true, Ongoing: true, PrepareAbort: true, Dead: true},
	CompleteAbort:  {Empty: true, Ongoing: true, PrepareAbort: true, Dead: true},
	Dead:           {},
}

func (s State) mustLeadTo(next State, id string) {
	if !legal[s][next] {
		panic(fmt.Sprintf("txn: %q moves from %s to %s", id, s, next))
	}
}

// prepared says that the outcome is in the log and that partitions learn of it.
func (s State) prepared() bool { return s == PrepareCommit || s == PrepareAbort }

// idle says that no transaction is under way.
func (s State) idle() bool { return s == Empty || s == CompleteCommit || s == CompleteAbort }

// completes is the state after the one that a commit or an abort leads to.
func completes(commit bool) State {
	if commit {
		return CompleteCommit
	}
	return CompleteAbort
}

// prepares is the state that a commit or an abort leads to.
func prepares(commit bool) State {
	if commit {
		return PrepareCommit
	}
	return PrepareAbort
}
