package runner

import (
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/metric"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/sim/client"
	"github.com/windtunnel/windtunnel/sim/invariant"
)

// Goal: whatever speaks against a run reaches its verdict: no checker's finding, no
// expectation and no doubt is dropped on the way. Method: a run that has gone well
// is given one flaw before it is judged.

// judgedWith carries a scenario out, plants a flaw when it is over, and returns the result with the reasons and
// anomalies that speak against the run.
func judgedWith(t *testing.T, s *spec.Scenario, plant func(*run)) (res *reports.Result, said string) {
	t.Helper()
	r := prepare(t, s, 1)
	r.drive()
	plant(r)
	res = r.outcome().Result
	said = strings.Join(res.ReasonTexts(), "\n")
	for _, a := range res.Anomalies {
		said += "\n" + a.Kind + " " + a.Picture
	}
	return res, said
}

// flawed holds a run with a flaw to what must be said of it; without one it must pass.
func flawed(t *testing.T, s *spec.Scenario, plant func(*run), want string) *reports.Result {
	t.Helper()
	res, said := judgedWith(t, s, plant)
	if !strings.Contains(said, want) || (res.Verdict == reports.Pass) != (want == "") {
		t.Errorf("%s, want %q:\n%s", res.Verdict, want, said)
	}
	return res
}

var firstKey = lin.OffsetKey{Group: 0, Partition: lin.Partition{Topic: 0, Index: 0}}

// sendUnseen is a batch that was acknowledged at a place where nothing is.
func sendUnseen(r *run) {
	c, p, id := r.History.Checkers.Log.Current(), firstKey.Partition, lin.NewBatchID(99, 1)
	c.Invoke(p, id, 1, true, r.History.Event())
	c.Acked(p, id, -1, r.History.Event())
}

// readOther gives the auditor another batch where it has read one before.
func readOther(r *run) {
	c, p, e := r.History.Checkers.Log.Current(), firstKey.Partition, r.History.Event()
	end := r.FinalRead.Partitions[0][0].End
	for i, reader := range []int32{1000, 1001} {
		id := lin.NewBatchID(99, uint64(i+1))
		c.Invoke(p, id, 1, true, e)
		c.Unknown(p, id, false, e)
		c.HighWatermark(reader, p, end+1, -1, false, e)
		c.ReaderReset(reader, p, end, e)
		c.ReadBatch(reader, p, end, 1, id, 0, e)
	}
}

// moveLogStart takes a partition's first record away, which nothing permits.
func moveLogStart(r *run) {
	leader := r.Leader(history.At(0, 0))
	leader.Log().AdvanceStart(&step.Context{Out: &edge.Effects{}, Buffers: &edge.Pool{}}, 1)
	r.Invariants.Sweep()
}

// passOver gives a group a batch that lies so many records behind what it has been
// given so far.
func passOver(r *run, records int64) {
	r.History.CheckNoGap(0, firstKey.Partition, r.History.Groups[0].Partitions[0][0].Frontier+records)
}

// cutDelivered announces that the last records of a partition, which were
// delivered, are gone.
func cutDelivered(r *run) {
	r.History.Checkers.Log.Current().Truncated(firstKey.Partition, r.FinalRead.Partitions[0][0].End-1, 0, r.History.Event())
}

// predictedLoss is a cluster whose elections explain the loss of some records of the first partition.
type predictedLoss struct {
	*simcluster.Cluster
	records int64
}

func (l predictedLoss) PredictedLoss(p lin.Partition) int64 {
	if p == firstKey.Partition {
		return l.records
	}
	return 0
}

var flaws = []struct {
	name     string
	expect   string // of the scenario; empty is none
	plant    func(r *run)
	verdict  reports.Verdict
	wantText string
}{
	{"none", "{ safety: [no_lost_acks, no_phantom_reads, all_read, single_owner] }", func(*run) {}, reports.Pass, ""},
	{"two owners", "", func(r *run) {
		r.History.Checkers.Owners.Assigned(firstKey, 1, 77, 1)
		r.History.Checkers.Owners.Assigned(firstKey, 2, 77, 2)
	}, reports.Fail, "two-owners"},
	{"a commit is forgotten", "", func(r *run) {
		key := lin.OffsetKey{Group: 5, Partition: firstKey.Partition}
		for token := lin.OffsetToken(1 << 40); token < 1<<40+2; token++ {
			r.History.Checkers.Offsets.CommitInvoked(key, token, int64(token), 1)
			r.History.Checkers.Offsets.CommitReturned(key, token, lin.Ok, 2)
		}
		r.History.Checkers.Offsets.FetchReturned(key, r.History.Checkers.Offsets.FetchInvoked(key), 1<<40, 1<<40, 3)
	}, reports.Fail, "offset-rewind"},
	{"a producer id twice", "", func(r *run) {
		r.History.Checkers.ProducerIDs.Granted(-1, 1<<40, 0, 1, 1)
		r.History.Checkers.ProducerIDs.Granted(-1, 1<<40, 0, 2, 2)
	}, reports.Fail, "producer-id-reused"},
	{"metadata forks", "", func(r *run) {
		for value := range uint64(2) {
			r.History.Checkers.Metadata.Observed(int32(1000+value), firstKey.Partition, lin.MetadataVersion{LeaderEpoch: 1000}, value, 1)
		}
	}, reports.Fail, "metadata-fork"},
	{"a corrupt record", "", func(r *run) {
		r.Observer.Corrupt(0, client.TopicPartition{}, 7, "a wrong CRC")
	}, reports.Fail, "corrupt-record"},
	{"a consumer gave up", "", func(r *run) { r.Observer.Stopped(0, 82, "fenced") }, reports.Fail, "consumer-stopped"},
	{"an invariant", "", func(r *run) {
		r.Invariants.GroupCommitted(invariant.Partition{Topic: "orders"}, 1<<40, r.World.Now())
	}, reports.Fail, "a committed group offset is below the committed end"},
	{"an invariant that only the last sweep sees", "", func(r *run) { r.Leader(history.At(0, 0)).Log().SetHighWatermark(0) }, reports.Fail,
		"the high watermark never falls within a leader's term"},
	{"a replica with another byte", "", func(r *run) {
		host, _ := r.World.Host("broker-1")
		r.World.Disk(host).FlipBit("orders-0/*0.log")
	}, reports.Fail, "replicas are identical below the high watermark"},
	{"a log start that moves for no reason", "", moveLogStart, reports.Fail, "log-start-invalid"},
	{"a group is not given what lies before", "", func(r *run) { passOver(r, 3) }, reports.Fail, "skipped-by-group"},
	{"a group goes on where it stands", "", func(r *run) { passOver(r, 0) }, reports.Pass, ""},
	{"a group has passed records that no producer sent", "", func(r *run) {
		end := r.History.Partition(firstKey.Partition).AckedEnd
		r.History.Passed(0, firstKey.Partition, history.Offsets{From: end, To: end + 5})
	}, reports.Inconclusive, "not every record is accounted for"},
	{"an acknowledged record is nowhere", "", sendUnseen, reports.Fail, "lost-ack"},
	{"two records at one place", "", readOther, reports.Fail, "inconsistent-offset"},
	{"phantoms", "{ safety: [no_phantom_reads] }", cutDelivered, reports.Fail, "the guarantee no_phantom_reads was violated"},
	{"a phantom handed out late", "{ safety: [no_phantom_reads] }", func(r *run) { r.History.Counts.Phantoms = 1 }, reports.Fail,
		"the guarantee no_phantom_reads was violated"},
	{"not all read", "{ safety: [all_read] }", func(r *run) { r.History.Groups[0].Partitions[0][0].Frontier-- }, reports.Fail,
		"the guarantee all_read was violated"},
	{"loss that no election explains", "{ loss: predicted }", sendUnseen, reports.Fail, "explain the loss of 0 acknowledged records, but 1 were lost"},
	{"predicted loss that is not there", "{ loss: predicted }", func(r *run) {
		r.evidence.Inside = predictedLoss{r.Cluster, 3}
	}, reports.Fail, "explain the loss of 3 acknowledged records, but 0 were lost"},
	{"permitted and predicted loss where none is expected", "", func(r *run) {
		sendUnseen(r)
		r.evidence.Inside = predictedLoss{r.Cluster, 1}
		r.History.Guarantees[0].Made = false // no_lost_acks
	}, reports.Fail, "1 acknowledged record was lost."},
	{"no loss where some is meant", "{ loss: some }", func(*run) {}, reports.Inconclusive, "no acknowledged record was lost"},
	{"a claim that is not to be had", "{ safety: [no_lost_acks] }", func(r *run) {
		r.History.Guarantees[0].Made, r.History.Guarantees[0].Idle = false, true
	}, reports.Inconclusive, "nothing to test that guarantee with"},
	{"too few delivered", "{ minimums: { delivered: 1000000 } }", func(*run) {}, reports.Inconclusive, "records were delivered, and expect.minimums requires 1000000"},
	{"too few elections", "{ minimums: { elections: 9 } }", func(*run) {}, reports.Inconclusive, "leaders were elected"},
	{"too few rebalances", "{ minimums: { rebalances: 1000 } }", func(*run) {}, reports.Inconclusive, "rebalances were completed"},
	{"nothing compacted", "", func(r *run) { r.Plan.Expect.Minimums.Compacted = 1 }, reports.Inconclusive, "records were compacted away"},
	{"too few faults", "", func(r *run) { r.Plan.Expect.Minimums.Faults = 2 }, reports.Inconclusive, "faults were injected"},
	{"a fault that missed", "", func(r *run) { r.faults.Missed = append(r.faults.Missed, reports.Reason{Text: "kill did nothing"}) }, reports.Inconclusive, "kill did nothing"},
	{"a stuck cluster", "", func(r *run) {
		r.evidence.Failures = []reports.Reason{{Kind: reports.NoProgress, Text: "no controller is active"}}
	}, reports.Fail, "no controller is active"},
	{"a state that does not last", "", func(r *run) {
		r.sampler.Recoveries = append(r.sampler.Recoveries, metric.Recovery{
			Want: spec.Recovery{Name: "in_sync_replicas", ReachText: "100%", Within: time.Minute}, Reached: clock.Never, Lapsed: clock.Never})
	}, reports.Fail, "in_sync_replicas reaches 100% within 1m0s (after) was never"},
	{"a state that comes too late", "", func(r *run) {
		r.sampler.Recoveries = append(r.sampler.Recoveries, metric.Recovery{
			Want:    spec.Recovery{Name: "in_sync_replicas", ReachText: "100%", Within: time.Second},
			Reached: r.History.Faults.LastHeal().Add(2 * time.Second), Lapsed: clock.Never})
	}, reports.Fail, "was after 2s"},
	{"nothing was measured", `{ thresholds: { e2e_latency: ["p99<1h"] } }`, func(r *run) { r.History.EndToEnd = history.NewLatency() }, reports.Fail, "had nothing to measure"},
	{"porcupine alone finds it", "", func(r *run) {
		e := r.History.Event()
		r.History.Checkers.Samples[0].ReaderReset(1000, 0, e)
		r.History.Checkers.Samples[0].ReadBatch(1000, 0, 1, lin.NewBatchID(99, 1), 0, e)
	}, reports.Fail, "porcupine-0.html"},
	{"porcupine cannot decide", "", func(r *run) {
		r.History.Checkers.Samples[0].Recorder = lin.NewRecorder(firstKey.Partition, lin.WindowConfig{})
	}, reports.Inconclusive, "(porcupine) could not decide"},
	{"a partition was not read to its end", "", func(r *run) {
		r.History.Checkers.Log.Invoke(lin.Partition{Topic: 0, Index: 99}, lin.NewBatchID(99, 1), 1, true, r.History.Event())
	}, reports.Inconclusive, "orders-99 could not be verified: the final read did not finish"},
	{"no invariant was checked", "", func(r *run) {
		r.Invariants = r.NewInvariants()
	},
		reports.Inconclusive, "no replica was checked against the invariants"},
	{"a run that was cut short", "", func(r *run) { r.evidence.Partial = true }, reports.Inconclusive, "the run was interrupted"},
}

func TestEveryFlawReachesTheVerdict(t *testing.T) {
	for _, f := range flaws {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			expect := f.expect
			if expect == "" {
				expect = "{}"
			}
			s := load(t, safe, "[]", expect)
			s.Duration, s.Settle = 5*time.Second, 5*time.Second
			res, said := judgedWith(t, s, f.plant)
			if res.Verdict != f.verdict || !strings.Contains(said, f.wantText) {
				t.Errorf("%s, want %s and %q:\n%s", res.Verdict, f.verdict, f.wantText, said)
			}
			if f.verdict == reports.Pass && said != "" {
				t.Errorf("a flawless run has something to say: %s", said)
			}
		})
	}
}

// Findings of the ledger are told in the scenario's time, as all others are.
func TestFindingsAreInTheTimeOfTheScenario(t *testing.T) {
	s := load(t, safe, "[]", "{}")
	s.Duration, s.Settle = 5*time.Second, 5*time.Second
	r := prepare(t, s, 1)
	r.until(history.Origin.Add(3 * time.Second))
	r.Observer.Corrupt(0, client.TopicPartition{}, 7, "a wrong CRC")
	if a := r.outcome().Result.Anomalies; len(a) != 1 || a[0].AtSeconds != 3 {
		t.Errorf("%+v, want one at 3 s", a)
	}
}

// A leader that does not know of its successor yet, since the network is overloaded, tells an old
// end. Kafka knows no lease; of the newest leader it would be a finding.
func TestOnlyTheNewestLeaderIsHeldToItsEnd(t *testing.T) {
	for epoch, want := range map[int32]reports.Verdict{-1: reports.Inconclusive, 0: reports.Fail} {
		r := prepare(t, load(t, safe, "[]", "{}"), 1)
		r.until(history.Origin.Add(5500 * time.Millisecond)) // between two requests of the auditor
		tp, now := client.TopicPartition{}, r.World.Now()
		r.Observer.ListInvoked(r.FinalRead.Auditor, tp, now)
		r.Observer.ListedEnd(&client.ListedEnd{Reader: r.FinalRead.Auditor, Epoch: epoch, Invoked: now})
		r.evidence.Partial = true
		if res := r.outcome().Result; res.Verdict != want {
			t.Errorf("epoch %d:\n%s", epoch, reports.Text(res, false))
		}
	}
}

// Goal: a cluster that never serves is told why, and of nothing that follows from it.
func TestClusterThatDoesNotBegin(t *testing.T) {
	s := load(t, safe, "[]", `{ thresholds: { produce_latency: "p99<50ms" } }`)
	s.Cluster.Disks.SyncLatency = 10 * time.Second
	res := runSeed(t, s, 1)
	if res.Verdict != reports.Inconclusive || len(res.ReasonTexts()) != 1 ||
		!strings.Contains(res.ReasonTexts()[0], "(no controller is active)") {
		t.Error(reports.Text(res, false))
	}
}

// Goal: a plan that takes committed metadata away fails, and says first what did it. Method: two of
// three controllers come back with disks from before a leader was elected, or with empty ones.
func TestLostMetadataIsNamed(t *testing.T) {
	testtier.Long(t)
	for _, how := range []string{"operator: restore_backup, age: 30s", "fault: disk, lose: true"} {
		s := load(t, safe, `[{ at: 8s, for: 10s, fault: kill, target: { leader_of: orders/0 } },
  { at: 30s, for: 5s, fault: power_loss, target: { nodes: [controller-1, controller-2] } },
  { at: 32s, `+how+`, target: { nodes: [controller-1, controller-2] } }]`, "{}")
		res := runSeed(t, s, 1)
		if res.Verdict != reports.Fail || !strings.HasPrefix(strings.Join(res.ReasonTexts(), "\n"), "committed metadata is lost") {
			t.Error(reports.Text(res, false))
		}
	}
}
