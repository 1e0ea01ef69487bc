package realadmin

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func viewOf(replicas []int32, isr ...int32) *kmsg.MetadataResponse {
	return &kmsg.MetadataResponse{Topics: []kmsg.MetadataResponseTopic{{Topic: kmsg.StringPtr("orders"),
		Partitions: []kmsg.MetadataResponseTopicPartition{{Leader: 1, Replicas: replicas, ISR: isr}}}}}
}

// Goal: the worst view counts while it is fresh. Broker 3 is cut off from second 1 to 4 and reports a whole ISR
// meanwhile. Broker 2 reports a short one and dies.
func TestReplicaWatchTakesTheWorstFreshView(t *testing.T) {
	w, all := NewReplicaWatch(needsTwo), []int32{1, 2, 3}
	var under int
	report := func(partitions int) { under = partitions }
	for now := time.Duration(0); now <= 5*time.Second; now += replicasEvery {
		want := 0
		if now >= time.Second && now < 4*time.Second {
			want = 1
		}
		w.observe(1, viewOf(all, all[:3-want]...), now, report)
		if now == 2*time.Second {
			w.observe(2, viewOf(all, 1, 2), now, report)
		}
		w.observe(3, viewOf(all, all...), now, report)
		if under != want {
			t.Errorf("at %v %d partitions are under-replicated, want %d", now, under, want)
		}
	}
}

// Goal: as in the simulation, a replica that a reassignment adds counts only once it has been in sync.
func TestAddedReplicasDoNotCount(t *testing.T) {
	w := NewReplicaWatch(needsTwo)
	var got []int
	two, three := []int32{1, 2}, []int32{1, 2, 3}
	for _, view := range []*kmsg.MetadataResponse{viewOf(two, 1, 2), viewOf(three, 1, 2), viewOf(three, 1), viewOf(three, 1, 2, 3), viewOf(three, 1, 2)} {
		w.observe(1, view, 0, func(partitions int) { got = append(got, partitions) })
	}
	if diff := cmp.Diff([]int{0, 0, 1, 0, 1}, got); diff != "" {
		t.Error(diff)
	}
}

func needsTwo(string) int { return 2 }

// Goal: a partition is blocked only below min.insync.replicas, whatever a broker with stale metadata says.
func TestBlocked(t *testing.T) {
	all := []int32{1, 2, 3}
	for _, topic := range []string{"orders", offsetsTopic} {
		w := NewReplicaWatch(needsTwo)
		for _, inSync := range []int{3, 1, 2} {
			view := viewOf(all, all[:inSync]...)
			view.Topics[0].Topic = &topic
			w.observe(1, view, 0, func(int) {})
			w.observe(2, viewOf(all, all...), 0, func(int) {})
			writes, commits := w.blocked(8*time.Second, 9*time.Second)
			if writes != (inSync == 1 && topic == "orders") || commits != (inSync == 1 && topic == offsetsTopic) {
				t.Errorf("%s with %d replicas: %v, %v", topic, inSync, writes, commits)
			}
		}
		if writes, commits := w.blocked(9*time.Second, 9*time.Second); !writes || !commits {
			t.Error("no broker has responded for a session")
		}
	}
}
