package spec

import "testing"

// Goal: a topic is spread evenly over the brokers, with the replicas of each partition in different zones.
func TestMovesSpreadATopic(t *testing.T) {
	s, err := Load([]byte(`{ name: x, duration: 1m, cluster: { zones: 3, controllers: 1, brokers: { per_zone: 2 } },
  topics: { t: { partitions: 6, replication.factor: 2 } }, workload: { producers: [{ name: p, topic: t, rate: 1/s }] },
  timeline: [{ at: 1s, operator: reassign, topic: t, to: brokers, replication.factor: 3 }] }`), "x")
	if err != nil {
		t.Fatal(err)
	}
	var replicas, leaders [6]int
	for _, m := range s.Moves(&s.Timeline[0], func(string) []int { return []int{2, 2, 2, 2, 2, 2} }) {
		var zones [3]int
		for _, id := range m.To {
			replicas[id-1]++
			zones[(id-1)/2]++
		}
		if leaders[m.To[0]-1]++; zones != [3]int{1, 1, 1} {
			t.Errorf("%+v", m)
		}
	}
	if replicas != [6]int{3, 3, 3, 3, 3, 3} || leaders != [6]int{1, 1, 1, 1, 1, 1} {
		t.Errorf("replicas %v, leaders %v", replicas, leaders)
	}
}
