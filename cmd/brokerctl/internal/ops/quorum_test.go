package ops

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Goal: a controller that is down is told from one that was heard of just now.
func TestSilentControllers(t *testing.T) {
	const now = 1_800_000_000_000
	quorum := func(heard ...int64) *kmsg.DescribeQuorumResponseTopicPartition {
		q := kmsg.NewDescribeQuorumResponseTopicPartition()
		q.LeaderID = 1
		for i, at := range heard {
			v := kmsg.NewDescribeQuorumResponseTopicPartitionReplicaState()
			v.ReplicaID, v.LastFetchTimestamp = int32(i+1), at
			q.CurrentVoters = append(q.CurrentVoters, v)
		}
		return &q
	}
	for _, c := range []struct {
		quorum *kmsg.DescribeQuorumResponseTopicPartition
		want   string
	}{
		{quorum(now, now-500, now-9000), "[##########] 3/3 []"},
		{quorum(now, now-61_000, -1), "[###-------] 1/3 [{controller silent controller 2 for 1m1s; 2 of 3 must be running} " +
			"{controller silent controller 3 has not contacted the active controller; 2 of 3 must be running}]"},
		{quorum(-1, -1, -1), "<nil> []"}, // an older brokerd, which does not tell
	} {
		live, findings := assessVoters(c.quorum)
		if got := fmt.Sprint(live, " ", findings); got != c.want {
			t.Errorf("%s, want %s", got, c.want)
		}
	}
}
