package history

import "testing"

// Goal: uncommitted work is abandoned only from a reset past its last record until the next delivery.
func TestAbandonedWork(t *testing.T) {
	var u Uncommitted
	u.delivered(5, Origin, &Faults{})
	if u.noteReset(4); u.IsAbandoned {
		t.Error("abandoned, although the group will read the last record again")
	}
	if u.noteReset(5); !u.IsAbandoned {
		t.Error("not abandoned after a reset to its end")
	}
	if u.delivered(6, Origin, &Faults{}); u.IsAbandoned {
		t.Error("abandoned after a new delivery")
	}
}
