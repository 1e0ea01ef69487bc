package ops

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Goal: a change of the voters that cannot work, or that would leave no running majority, is refused with its cure.
func TestVoterChangesAreChecked(t *testing.T) {
	const now, longAgo = 100_000, 1_000
	replica := func(id int32, directory byte, heard int64) kmsg.DescribeQuorumResponseTopicPartitionReplicaState {
		return kmsg.DescribeQuorumResponseTopicPartitionReplicaState{
			ReplicaID: id, ReplicaDirectoryID: [16]byte{directory}, LastFetchTimestamp: heard,
		}
	}
	var q, static Quorum
	q.CurrentVoters = append(q.CurrentVoters, replica(1, 1, now), replica(2, 2, now), replica(3, 3, longAgo))
	q.Observers = append(q.Observers, replica(3, 33, now), replica(4, 4, longAgo), replica(4, 44, now), replica(5, 0, now))
	static.CurrentVoters = append(static.CurrentVoters, replica(1, 0, now), replica(2, 0, now))
	for _, c := range []struct {
		find func(int32) (QuorumReplica, error)
		id   int32
		want string
	}{
		{q.findRemovable, 3, "directory 3 <nil>"},
		{q.findRemovable, 2, "only 1 of 2 voters would run"},
		{q.findRemovable, 4, "is no voter"},
		{static.findRemovable, 2, "kraft.version=1"},
		{q.findNewVoter, 4, "directory 44 <nil>"},
		{q.findNewVoter, 3, "first run brokerctl quorum remove 3"},
		{q.findNewVoter, 5, "--no-initial-controllers"},
	} {
		r, err := c.find(c.id)
		if got := fmt.Sprint("directory ", r.Directory[0], err); !strings.Contains(got, c.want) {
			t.Errorf("node %d: got %s, want %s", c.id, got, c.want)
		}
	}
}
