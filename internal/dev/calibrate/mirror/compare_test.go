package mirror

import (
	"strings"
	"testing"
)

// Goal: Kafka's median passes inside the simulated range and up to 20 % beyond either end, and nowhere else.
func TestAgreement(t *testing.T) {
	simulated := []int64{150, 200, 100}
	for _, c := range []struct {
		kafka, simulated []int64
		want             agreement
	}{
		{[]int64{79}, simulated, missed},
		{[]int64{80}, simulated, inTolerance},
		{[]int64{100}, simulated, inRange},
		{[]int64{200}, simulated, inRange},
		{[]int64{240}, simulated, inTolerance},
		{[]int64{241}, simulated, missed},
		{[]int64{9000, 0, 120}, simulated, inRange},
		{[]int64{300, 150, 300}, simulated, missed},
		{[]int64{50, 250}, simulated, inRange},
		{[]int64{0}, []int64{0}, inRange},
		{[]int64{1}, []int64{0}, missed},
	} {
		if got := (row{kafka: c.kafka, simulated: c.simulated}).agreement(); got != c.want {
			t.Errorf("Kafka %v, simulated %v: got %s, want %s", c.kafka, c.simulated, got, c.want)
		}
	}
}

// Goal: the table shows every run on Kafka, and marks a miss.
func TestTable(t *testing.T) {
	got := table([]row{{setup: "a", figure: "lost", kafka: []int64{30, 10, 20}, simulated: []int64{9, 4}}}, 2)
	if !strings.HasSuffix(got, "| a | lost | 30, 10, 20 | 20 | 4–9 | **miss** |\n") {
		t.Error(got)
	}
}
