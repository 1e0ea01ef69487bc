package history_test

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/history/historytest"
)

// Goal: porcupine's sample has a partition that must be linearizable, even if the first topic may lose records.
func TestSampleHasALinearizablePartition(t *testing.T) {
	s := historytest.New(t, "checks.porcupine=1%", "topics.orders.config={ min.insync.replicas: 1 }",
		"topics.payments={ partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }",
		"workload.producers=[{ name: a, topic: orders, rate: 1/s }, { name: b, topic: payments, rate: 1/s }]")
	s.SampleWindows()
	var topics []string
	for _, sample := range s.Checkers.Samples {
		topics = append(topics, s.Topics[sample.Partition.Topic].Name)
	}
	if diff := cmp.Diff([]string{"orders", "payments"}, topics); diff != "" {
		t.Error(diff)
	}
}

// Goal: the sample is spread evenly, and 100% has every partition.
func TestShareOfTheSample(t *testing.T) {
	for share, want := range map[string][]int32{"0%": nil, "1%": {0}, "25%": {0, 3, 7}, "100%": {0, 1, 2, 3, 4, 5, 6, 7}} {
		s := historytest.New(t, "checks.porcupine="+share, "topics.orders.partitions=8")
		s.SampleWindows()
		var got []int32
		for _, sample := range s.Checkers.Samples {
			got = append(got, sample.Partition.Index)
		}
		if !slices.Equal(got, want) || history.ChecksEverything(s.Plan) != (share == "100%") {
			t.Errorf("%s: partitions %v", share, got)
		}
	}
}

// Goal: only 100% lifts the bound on a partition's history, and offsets that no producer wrote are legal only where they can occur.
func TestConfigOfASample(t *testing.T) {
	for name, c := range map[string]struct {
		change             string
		isReal             bool
		markers, unbounded bool
	}{
		"a sample":     {change: "checks.porcupine=99%"},
		"everything":   {change: "checks.porcupine=100%", unbounded: true},
		"a real run":   {change: "checks.porcupine=1%", isReal: true, markers: true},
		"transactions": {change: "workload.producers.shop.transaction={ every: 100ms }", markers: true},
	} {
		s := historytest.New(t, c.change)
		s.Real = c.isReal
		if got := s.SampleConfig(history.At(0, 0)); got.Markers != c.markers || (got.OperationsMax == math.MaxInt) != c.unbounded {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// Goal: a partition that was added later and never written has no records.
func TestAckedIn(t *testing.T) {
	s := historytest.New(t, "topics.orders.partitions=2")
	s.Write(1)
	if written, added := s.AckedIn(history.At(0, 1)), s.AckedIn(history.At(0, 2)); written != 1 || added != 0 {
		t.Errorf("%d and %d records", written, added)
	}
}

type arrivals []history.Arrival

func (list *arrivals) Resample(a history.Arrival) time.Duration {
	*list = append(*list, a)
	return 0
}

// Goal: a fast run corrects the latency of an acknowledgement and of a first delivery. A redelivery has no latency.
func TestArrivalsAreResampled(t *testing.T) {
	s, seen := historytest.New(t), arrivals{}
	s.Resampler = &seen
	s.Write(0)
	s.Read(0, 0)
	s.Read(0, 0)
	if len(seen) != 2 || seen[0].Group != history.Acknowledgement || seen[1].Group != 0 {
		t.Errorf("%+v", seen)
	}
}
