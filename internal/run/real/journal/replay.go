package journal

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/liveness"
	"github.com/windtunnel/windtunnel/internal/check/metric"
	"github.com/windtunnel/windtunnel/internal/check/verdict"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
)

// replay feeds a journal to a history, with the clock of each observation.
type replay struct {
	*history.History
	clock   *replayClock
	store   fileStore
	sampler *metric.Sampler
	sampled clock.Instant // when the next sample is due
	health  metric.Health

	guest   bool
	readers []*Reader
	final   *finalLogs

	logs       map[lin.Partition]*logState
	positions  map[readerPartition]position
	sentAt     map[lin.BatchID]uint64 // the event, for records whose offset has not been observed
	lossWindow time.Duration

	states   map[lin.Partition]PartitionState
	liveness *liveness.Checker
	killed   []int32         // consumers that will not start again
	waited   bool            // the driver has stopped waiting for the groups
	stuck    liveness.Report // as of then

	withheld map[lin.Partition][]passage
	begun    map[int32]clock.Instant // when each producer's last transaction began
	// committedKnown is set once the offsets of the groups that copy have been fetched.
	committedKnown bool
	shares         shareCounts
}

type replayClock struct {
	now   clock.Instant
	event uint64
}

func (c *replayClock) Now() clock.Instant { return c.now }

func (c *replayClock) Event() uint64 { return c.event }

// Decide checks everything that has been observed, and completes a result with the verdict. run has what the driver has
// noticed. It is the journal's last call but for Close.
func (j *Journal) Decide(run verdict.Run, res *reports.Result) error {
	r, err := j.replay()
	if err != nil {
		_ = r.store.close() // the first error is the one to report
		return fmt.Errorf("keep what the clients observed in a temporary file: %w", err)
	}
	res.VirtualSeconds = history.Seconds(r.Now())
	res.Thresholds, res.Anomalies = []reports.Threshold{}, []reports.Finding{}
	r.sampler.Close(r.health)
	run.History, run.Sampler = r.History, r.sampler
	run.LossWindow = r.lossWindow
	r.liveness.CheckStored(&r.stuck)
	run.Liveness = r.stuck
	run.Doubts = slices.Concat(run.Doubts, r.shareDoubts(), r.copyDoubts())
	*res = *verdict.Decide(&run, *res)
	r.explainSingleHolder(res)
	if err := r.store.close(); err != nil {
		return fmt.Errorf("keep the history for porcupine in a temporary file: %w", err)
	}
	return nil
}

func (j *Journal) newReplay() *replay {
	r := &replay{
		clock: &replayClock{}, sampled: history.Origin, guest: j.guest, readers: j.readers, final: j.final,
		logs: map[lin.Partition]*logState{}, positions: map[readerPartition]position{}, sentAt: map[lin.BatchID]uint64{},
		withheld: map[lin.Partition][]passage{}, states: map[lin.Partition]PartitionState{}, begun: map[int32]clock.Instant{},
	}
	config := history.Config{Plan: j.scenario, Clock: r.clock, Real: true, CleanerSlack: CleanerPass}
	withPorcupine := history.ChecksEverything(j.scenario)
	if withPorcupine {
		config.Store = &r.store
	}
	r.History = history.New(config)
	if withPorcupine {
		r.SampleWindows()
	}
	r.sampler = metric.NewSampler(r.History)
	r.liveness = &liveness.Checker{History: r.History, Cluster: groupsView{liveness.Outside{History: r.History}, j.ends}}
	return r
}

func (j *Journal) replay() (*replay, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	r, end := j.newReplay(), j.Now()
	err := j.tape.read(func(e *entry, feed func(*replay)) {
		r.advance(e.At)
		if feed != nil {
			feed(r)
			return
		}
		r.feed(e)
	})
	r.advance(end)
	return r, cmp.Or(err, j.final.file.err)
}

// advance begins the next event. It first takes the samples that are due, so that each observation counts in its own second.
func (r *replay) advance(to time.Duration) {
	now := history.Origin.Add(to)
	for ; r.sampled <= now; r.sampled = r.sampled.Add(time.Second) {
		r.clock.now = r.sampled
		r.sampleStates()
		r.sampler.Sample(r.sampled, r.health)
	}
	r.clock.now = now
	r.clock.event++
}

func (r *replay) feed(e *entry) {
	switch e.Kind {
	case callFailed:
		r.Counts.CallErrors++
		r.Counts.Errors[e.Text]++
	case sent:
		r.feedSent(e)
	case copied:
		r.feedCopied(e)
	case acked:
		r.feedAcked(e)
	case failed:
		r.Failed(e.Record.batch(), history.Failure{Reason: e.Text, Definite: e.Definite, Late: e.Late, Permanent: e.Permanent, Invalid: e.Permanent})
	case orphaned:
		r.Orphaned(e.Record.batch(), true)
	case logStart:
		r.LogStarts(e.Record.Partition, e.Offset, lin.RetentionReason)
	case appended:
		if r.knows(e.Record.Partition) {
			r.Appended(e.Record.Partition, e.Offset)
		}
	case committed:
		if r.knows(e.Record.Partition) && !r.waited { // what counts from then on is fetched once transactions have ended
			r.SetCommitted(r.Group(e.Text).Key(e.Record.Partition), e.Offset)
		}
	default:
		r.feedRead(e)
	}
}

// knows reports whether a partition is one of the scenario's.
func (r *replay) knows(p lin.Partition) bool {
	return p.Topic >= 0 && p.Index >= 0 && int(p.Index) < len(r.Topics[p.Topic].Partitions)
}
