package runner

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/sim/client"
)

func recreates(t *testing.T) *spec.Scenario {
	return load(t, safe, "[{ at: 15s, operator: recreate_topic, topic: orders, partitions: 4, gap: 1s }]", "{ safety: [no_lost_acks, no_reorder, no_broker_duplicates] }")
}

// Goal: a topic that is created again under load is written and read to its end, as the one before it was, and what
// was in that is gone without being a loss.
func TestTopicIsRecreated(t *testing.T) {
	testtier.Long(t)
	for seed := uint64(1); seed <= 3; seed++ {
		r := prepare(t, recreates(t), seed)
		r.drive()
		res := r.outcome().Result
		if n := res.Records; res.Verdict != reports.Pass || n.Acked != 2000 || n.Lost+n.Unverified > 0 || len(res.Faults) != 1 {
			t.Errorf("seed %d: %s", seed, reports.Text(res, false))
		}
		for topic, least := range []int64{700, 1100} {
			written, read := int64(0), int64(0)
			for p := range r.History.Topics[topic].Partitions {
				written, read = written+r.History.Topics[topic].Partitions[p].AckedEnd, read+r.History.Groups[0].Partitions[topic][p].Frontier
			}
			if written < least || read < least {
				t.Errorf("seed %d: topic %d was written up to %d and read up to %d, want %d", seed, topic, written, read, least)
			}
		}
	}
}

// Goal: the second topic is judged like any other, and neither excuses nor accuses the first. Method: a run that has
// gone well is given one flaw before it is judged.
func TestRecreatedTopicIsJudged(t *testing.T) {
	at := lin.Partition{Topic: 1}
	tell := func(r *run, token uint64) {
		r.Observer.FetchInvoked(0, client.TopicPartition{Topic: 1})
		r.Observer.FetchAnswered(0, client.TopicPartition{Topic: 1}, 5, token, true)
	}
	offset := func(r *run, late bool) uint64 { // the group is told what it had committed for the first topic
		for token, told := range r.History.OldTopicCommits() {
			if told < r.History.Topics[1].Created {
				if late {
					r.History.OldTopicCommits()[token] = r.World.Now()
				}
				tell(r, token)
				return token
			}
		}
		t.Error("nothing was committed for the first topic")
		return 0
	}
	for name, flaw := range map[string]struct {
		plant func(r *run)
		said  string
	}{
		"nothing": {func(*run) {}, ""},
		"a record of the first topic": {func(r *run) {
			end := r.FinalRead.Partitions[1][0].End
			r.History.Checkers.Log.Current().ReaderReset(1000, at, end, r.History.Event())
			r.History.Checkers.Log.ReadBatch(1000, at, end, 1, lin.NewBatchID(0, 1), 0, r.History.Event())
		}, "phantom-record"},
		"an acknowledged record is nowhere": {func(r *run) {
			r.History.Checkers.Log.Invoke(at, lin.NewBatchID(99, 1), 1, true, r.History.Event())
			r.History.Checkers.Log.Acked(at, lin.NewBatchID(99, 1), -1, r.History.Event())
		}, "lost-ack"},
		"the group begins late":                            {func(r *run) { r.History.CheckNoGap(0, at, r.History.Groups[0].Partitions[1][0].Frontier+3) }, "skipped-by-group"},
		"the group begins where it was in the first topic": {func(r *run) { offset(r, false) }, "offset-of-a-deleted-topic"},
		"a commit that was under way":                      {func(r *run) { offset(r, true) }, ""},
		"and is found twice":                               {func(r *run) { tell(r, offset(r, true)) }, ""},
		"and is forgotten in time": {func(r *run) {
			offset(r, true)
			key := r.History.Groups[0].Key(history.At(1, 0))
			for token := range lin.OffsetToken(10_000) {
				r.History.Checkers.Offsets.CommitInvoked(key, token+1, 5, r.History.Event())
				r.History.Checkers.Offsets.CommitReturned(key, token+1, lin.Ok, r.History.Event())
			}
		}, ""},
		"a commit behind the end": {func(r *run) { r.Invariants.GroupCommitted(r.InvariantName(history.At(1, 0)), 1<<40, r.World.Now()) },
			"a committed group offset is below the committed end"},
		"the same for the first topic": {func(r *run) { r.Invariants.GroupCommitted(r.InvariantName(history.At(0, 0)), 1<<40, r.World.Now()) }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			testtier.LongUnless(t, name == "an acknowledged record is nowhere")
			t.Parallel()
			flawed(t, recreates(t), flaw.plant, flaw.said)
		})
	}
}

// Goal: a member with the consumer protocol may commit for a recreated topic's partition that it inherited, also if
// another member was assigned it before this one learned of the new topic. Seed 2 of the shipped scenario has that order.
func TestLateHeirOfARecreatedTopicIsNoZombie(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	text, err := scenarios.ReadShipped("recreated-topic")
	if err == nil {
		text, err = spec.Apply(text, "recreated-topic.yaml", []yamltree.Setting{
			{Path: "timeline.4", Value: "null"}, {Path: "timeline.3", Value: "null"}, {Path: "duration", Value: "60s"},
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	s, err := spec.Load(text, "recreated-topic.yaml")
	if err != nil {
		t.Fatal(err)
	}
	r := prepare(t, s, 2)
	r.drive()
	if res := r.outcome().Result; res.AnomaliesTotal > 0 {
		t.Error(reports.Text(res, false))
	}
}
