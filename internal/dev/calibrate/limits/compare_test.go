package limits

import (
	"math"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/footprint"
)

func storedRuns(t *testing.T) []run {
	t.Helper()
	log := "../../../../" + record
	runs, err := harness.Read[run](log)
	if err != nil || log.CheckSealed() != nil || len(runs) < len(setups) {
		t.Fatalf("%d runs: %v, %v", len(runs), err, log.CheckSealed())
	}
	return runs
}

// Goal: the model's costs are the measured ones.
func TestCostsAreMeasured(t *testing.T) {
	measured := storedRuns(t)[0]
	b := footprint.Broker{CleanerBytes: 128 << 20}
	for _, r := range []footprint.Resource{footprint.Heap, footprint.OpenFiles} {
		idle, each := b.Costs(r)
		_, secure := (&footprint.Broker{TLS: true}).Costs(r)
		model := map[string]int64{
			"broker": idle, "connection": each[footprint.Connection], "tls connection": secure[footprint.Connection],
			"partition": each[footprint.Partition] + each[footprint.Segment], "segment": each[footprint.Segment],
			"fetch session partition": each[footprint.SessionPartition], "producer id": each[footprint.ProducerID],
		}
		for _, c := range measured.Costs {
			want := float64([]int64{c.HeapBytes, c.Files}[r]) / float64(c.Units)
			if got := float64(model[c.Of]); c.Of != "first write" && math.Abs(got-want) > want/100 {
				t.Errorf("resource %d, %s: %g, measured %g", r, c.Of, got, want)
			}
		}
	}
	last := measured.LastCollection
	pause := b.FullCollection(&footprint.Use{Wanted: footprint.Amounts{last.LiveMiB << 20}}, 1)
	if math.Abs(pause.Seconds()-last.CPUSeconds) > time.Millisecond.Seconds() {
		t.Errorf("a full collection takes %s, measured %+v", pause, last)
	}
}

// Goal: in each held-out set-up, Kafka has failed within 30 % of the prediction. A run further off is an error.
func TestKafkaFailsNearThePrediction(t *testing.T) {
	testtier.Long(t)
	table, err := compare(t.Context(), storedRuns(t))
	if t.Log("\n" + table); err != nil {
		t.Error(err)
	}
	if _, err := compare(t.Context(), []run{{Setup: "max-connections", Added: 480}}); err == nil {
		t.Error("480 of 700 connections count as close")
	}
}
