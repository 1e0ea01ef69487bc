package console

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/internal/kafka/survey"
)

// Goal: the prediction follows Kafka's rules for the ISR, elections and the controller quorum.
func TestPredict(t *testing.T) {
	ids := func(ids ...int32) []int32 { return ids }
	for name, c := range map[string]struct {
		isr, failed, voters []int32
		minimum             int // 0 is unknown
		unclean             bool
		want                impact
	}{
		"the leader fails":             {isr: ids(1, 2, 3), failed: ids(1), minimum: 2, want: impact{Elections: 1}},
		"a replica is already behind":  {isr: ids(1, 2), failed: ids(2), minimum: 2, want: impact{BelowMinimum: 1}},
		"the last in-sync replica":     {isr: ids(1), failed: ids(1), minimum: 1, want: impact{Offline: 1}},
		"the same with unclean":        {isr: ids(1), failed: ids(1), minimum: 1, unclean: true, want: impact{Unclean: 1}},
		"unclean without a survivor":   {isr: ids(1), failed: ids(1, 2, 3), minimum: 1, unclean: true, want: impact{Offline: 1}},
		"an unknown minimum":           {isr: ids(1, 2, 3), failed: ids(3), want: impact{Unknown: 1}},
		"no quorum, so no election":    {isr: ids(1, 2, 3), failed: ids(1, 2), voters: ids(1, 2, 3), minimum: 1, want: impact{Offline: 1, QuorumLost: true}},
		"no quorum, so no smaller ISR": {isr: ids(1, 2, 3), failed: ids(3), voters: ids(3), minimum: 1, want: impact{BelowMinimum: 1, QuorumLost: true}},
	} {
		s := &state{voters: c.voters, snapshot: &survey.Snapshot{Metadata: kadm.Metadata{Brokers: kadm.BrokerDetails{{NodeID: 1}, {NodeID: 2}, {NodeID: 3}}}}}
		p := placement{kadm.PartitionDetail{Leader: 1, Replicas: ids(1, 2, 3), ISR: c.isr}, c.minimum, c.minimum > 0, c.unclean}
		if got := (outageModel{s, []placement{p}}).predict(c.failed, nil); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

func TestUnknownIsNotZero(t *testing.T) {
	for want, sum := range map[string]survey.Sum{
		"0": {Counted: 2}, "unknown": {Missing: 1}, "≥ 0": {Counted: 1, Missing: 1}, "≥ 1,200": {Value: 1200, Counted: 1, Missing: 1},
	} {
		if got := total(sum); got != want {
			t.Errorf("%+v is shown as %q, want %q", sum, got, want)
		}
	}
}
