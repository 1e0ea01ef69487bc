package metric_test

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/history/historytest"
	"github.com/windtunnel/windtunnel/internal/check/metric"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Goal: a threshold sees the lag of uploads with a tiered topic. Without such a topic the lag is unknown, and not 0.
func TestUploadLag(t *testing.T) {
	tiered := []string{"cluster.brokers.config.remote.log.storage.system.enable=true", "topics.orders.config.remote.storage.enable=true"}
	for want, changes := range map[metric.Value][]string{{}: nil, {Amount: 7, Known: true}: tiered} {
		h := historytest.New(t, changes...).At(5).History
		s := metric.NewSampler(h)
		s.Sample(history.Origin, metric.Health{UploadLag: 7})
		if got := s.Measure(&spec.Assertion{Metric: "upload_lag", Stat: "max"}, history.Outside, nil); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}

// Goal: a cluster that has never been below min.insync.replicas or without a coordinator meets a threshold on that, with 0.
func TestStallsThatNeverHappen(t *testing.T) {
	s := metric.NewSampler(historytest.New(t).At(5).History)
	for _, name := range []string{"under_min_isr_time", "coordinator_unavailability"} {
		if got := s.Measure(&spec.Assertion{Metric: name, Stat: "max"}, history.Outside, nil); !got.Known || got.Amount != 0 {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
