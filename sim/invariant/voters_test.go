package invariant

import (
	"testing"

	"github.com/windtunnel/windtunnel/broker/meta"
)

// Goal: one offset may add or remove one voter, and may not swap a voter's directory.
func TestOneVoterAtATime(t *testing.T) {
	one, two, otherDisk := meta.Controller{ID: 1}, meta.Controller{ID: 2}, meta.Controller{ID: 1, Directory: meta.ReplicaDirectory{1}}
	for _, c := range []struct {
		offset int64
		voters []meta.Controller
		want   uint64
	}{
		{6, []meta.Controller{one, two}, 0}, {6, []meta.Controller{otherDisk}, 1}, {6, []meta.Controller{two}, 1}, {7, []meta.Controller{two}, 0},
	} {
		checker := New(Config{}, nil)
		before := &meta.Image{Offset: 5, Quorum: meta.Quorum{Voters: []meta.Controller{one}}}
		checker.oneVoterAtATime(before, &meta.Image{Offset: c.offset, Quorum: meta.Quorum{Voters: c.voters}})
		if checker.Total() != c.want {
			t.Errorf("%+v: %v", c, checker.Violations())
		}
	}
}
