// Package history records what the clients of a run did and observed. It feeds each observation to the checkers,
// and measures latency, lag and stalls on the way.
//
// Simulated and real runs use the same History. It knows neither the simulator nor a Kafka client, and never calls
// its owner: whatever it needs to know about the cluster arrives as part of an observation. It is not safe for
// concurrent use.
package history

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/fidelity"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/guarantee"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
)

const (
	// Origin is the scenario's time zero. The cluster boots before it.
	Origin = clock.Instant(spec.WarmUp)
	// JoinAt is when consumers without start_at join their groups, so that the first rebalance is over at Origin.
	JoinAt = clock.Instant(6 * time.Second)
)

// Seconds is an instant in seconds of the scenario.
func Seconds(t clock.Instant) float64 { return float64(t-Origin) / float64(time.Second) }

// Clock orders observations.
type Clock interface {
	Now() clock.Instant
	// Event is the number of the current event. It never decreases.
	Event() uint64
}

// Config describes the run that a History records.
type Config struct {
	Plan  *plan.Cluster
	Clock Clock
	// Real is set for a run on real processes. Its clients do not report who owns a partition, and
	// nothing is known about the inside of the cluster.
	Real bool
	// CleanerSlack is how much longer than in the simulation one pass of a log cleaner may take.
	CleanerSlack time.Duration
	// Store and ResidentPages are those of the checker of logs (lin.Config).
	Store         lin.Store
	ResidentPages int
	// OwnsStore is set if nothing else uses Store. That checker can then run on another core.
	OwnsStore bool
	// Beside is the history of the first cluster, if this is that of another. All share their faults and their latencies.
	Beside *History
}

// History is everything that the clients of one run have observed.
type History struct {
	// SharesSequences is set once a batch was acknowledged whose sequence another batch may have had too.
	SharesSequences bool

	Resampler Resampler // nil in an exact run
	// KeptUntil returns until when the coordinator keeps a reader in its group. Only a simulation knows that; otherwise it returns 0.
	KeptUntil func(reader int32) clock.Instant

	Config
	Guarantees guarantee.Claims
	Faults     *Faults
	Checkers   Checkers

	Topics    []Topic
	Groups    []*Group
	Readers   []Reader   // the scenario's consumers, by number; readers with higher numbers belong to no group
	Producers []*Clients // by producer number, without those of consumers that copy

	Counts       Counts
	Produce      *Latency // from the intended send to the acknowledgement
	EndToEnd     *Latency // from the intended send to the first delivery
	Cluster      ClusterEvents
	Findings     Findings
	Hazards      fidelity.Hazards // empty in a real run
	transactions transactions
	commits      commits
	log          lin.Report // of Checkers.Log, after FinishLog
	notes        batchNotes
	producerIDs  []int64            // the last one seen, by producer number
	progress     []ProducerProgress // by producer number
	times        eventTimes

	topicsByName map[string][]int32 // see TopicIndex
}

// Checkers are the checkers that a History feeds.
type Checkers struct {
	Log          *LogChecker
	Samples      []Sample
	Owners       *lin.OwnershipChecker
	Offsets      *lin.OffsetChecker
	ProducerIDs  *lin.ProducerIDChecker
	Transactions *lin.TransactionChecker
	Copies       *lin.CopyChecker
	Metadata     *lin.MetadataChecker
	Shares       *lin.ShareChecker
	DeadLetters  *lin.LetterChecker
}

// Counts are totals over all clients, in records unless they say otherwise.
type Counts struct {
	Offered, Acked     int64
	Deliveries         int64 // to groups, redeliveries included
	PreloadedDelivered int64 // records of topics' history; Deliveries is without them
	AbortedUnwillingly int64 // acknowledged in transactions that the application did not mean to abort
	AckedBytes         int64
	Failed             int64 // sent, and certainly not appended
	Unknown            int64 // sent, with an unknown outcome
	Dropped            int64 // never sent
	Retries            int64 // of batches
	Phantoms           int64 // delivered after they had been lost
	CallErrors         int64 // commits and transaction calls that threw
	FencedMembers      int   // static members that a coordinator knew by another member id
	ProduceErrors      Tally // by Faults.PhaseOfWait
	ErrorsIntoFault    int64 // those of ProduceErrors outside faults that count for a fault too
	// Errors counts the errors that applications saw, by their text.
	Errors map[string]int64
	// Second counts the current second only, without redeliveries; the sampler resets it.
	Second struct{ Acked, Delivered, Errors int64 }
}

// ClusterEvents is what an observer of the cluster's metadata has seen.
type ClusterEvents struct {
	ControllerElections Tally // after the first
	LeaderElections     Tally // after the first of each partition
	UncleanElections    Tally
	ISRShrinks          Tally
	ISRExpands          Tally
	UnderReplicated     Stall  // some partition has a replica out of sync
	UnderMinISR         Stall  // some partition is below min.insync.replicas
	Coordinators        Stall  // some partition of __consumer_offsets takes no write; recorded only if a threshold needs it
	Admin               Stall  // an administrator's changes do not complete
	BrokerStarts        []Span // from a launch until the broker serves; recorded only if a threshold or a probe needs them
}

// New returns an empty history of a run.
func New(c Config) *History {
	s := c.Plan
	h := &History{
		Config: c, Guarantees: s.Guarantees(c.CleanerSlack), Faults: &Faults{Recovery: s.Expect.Recovery, Planned: clock.Never},
		Produce: NewLatency(), EndToEnd: NewLatency(), Counts: Counts{Errors: map[string]int64{}},
		transactions: newTransactions(), commits: newCommits(s.OffsetsRetention()), KeptUntil: func(int32) clock.Instant { return 0 },
	}
	if first := c.Beside; first != nil {
		h.Faults, h.Produce, h.EndToEnd = first.Faults, first.Produce, first.EndToEnd
	}
	h.Checkers = Checkers{
		Owners: lin.NewOwnershipChecker(), Offsets: lin.NewOffsetChecker(), ProducerIDs: lin.NewProducerIDChecker(),
		Transactions: lin.NewTransactionChecker(), Metadata: lin.NewMetadataChecker(), DeadLetters: new(lin.LetterChecker),
	}
	h.Checkers.Shares = lin.NewShareChecker(h.Checkers.Transactions.Markers)
	h.Checkers.Copies = lin.NewCopyChecker(h.Checkers.Transactions)
	h.Checkers.Log = &LogChecker{checker: lin.NewChecker(lin.Config{
		AssertedOf: func(p lin.Partition) lin.Asserted { return lin.AssertedBy(h.Guarantees, h.Topics[p.Topic].Name) }, Name: h.Name,
		Store: c.Store, ResidentPages: c.ResidentPages,
	})}
	h.Checkers.Log.Current().FollowTransactions(h.Checkers.Transactions)
	h.nameFindings()
	for i := range s.Timeline {
		if !c.Real { // whose events begin a little late
			h.Faults.Planned = min(h.Faults.Planned, Origin.Add(s.Timeline[i].At))
		}
	}
	lives := s.Incarnations
	for i := range lives {
		h.addTopic(&lives[i])
	}
	h.linkRecreated(len(s.Topics))
	h.addClients()
	// The check of a compacted topic reads the outcomes of transactions, and the name of a recreated topic changes during the run.
	if c.OwnsStore && !slices.ContainsFunc(h.Topics, func(t Topic) bool { return t.Compacted || t.Former >= 0 }) {
		h.Checkers.Log.runBeside()
	}
	return h
}

// Topic is one incarnation of a topic: a topic that is deleted and created again has two.
type Topic struct {
	Name      string
	Compacted bool
	// NoAcks is set if a producer with acks=0 writes the topic: no response says where its records are.
	NoAcks      bool
	Existing    int           // partitions that exist by now
	Partitions  []Partition   // those, and the ones that will be added
	transaction time.Duration // the longest transaction of its producers
	groups      []*Group      // that subscribe to it
	Incarnation
}

// Subscribed reports whether a group reads the topic.
func (t *Topic) Subscribed() bool { return len(t.groups) > 0 }

func (h *History) addTopic(of *spec.Topic) {
	s, index := h.Plan, int32(len(h.Topics))
	t := Topic{Name: of.Name, Compacted: of.Compacted(), Existing: int(of.Partitions), Partitions: make([]Partition, s.PartitionsEver(of))}
	linger := time.Duration(0)
	for i := range s.Workload.Producers {
		if p := &s.Workload.Producers[i]; p.Writes(t.Name) {
			t.NoAcks = t.NoAcks || p.Settings.Acks == clientconfig.AcksNone
			t.transaction = max(t.transaction, p.Transaction.Every)
			linger = max(linger, time.Duration(p.Settings.LingerMillis)*time.Millisecond)
		}
	}
	h.Topics = append(h.Topics, t)
	rules := s.CompactionOf(of)
	rules.PassMillis += h.CleanerSlack.Milliseconds()
	for p := range t.Partitions {
		t.Partitions[p].Produce = Stall{own: linger, ofClients: true}
		if t.Compacted {
			h.Checkers.Log.Current().Compacted(lin.Partition{Topic: index, Index: int32(p)}, rules)
		}
	}
}

// PartitionsAdded records that a topic has count partitions now.
func (h *History) PartitionsAdded(topic string, count int) {
	for t := range h.Topics {
		if h.Topics[t].Name == topic && count > h.Topics[t].Existing {
			h.resize(t, count)
		}
	}
}

// resize sets the number of a topic's partitions. The new ones have no owners yet.
func (h *History) resize(t, count int) {
	more := count - h.Topics[t].Existing
	h.Topics[t].Existing = count
	for _, g := range h.Groups {
		if g.Subscribed[t] {
			g.addPausedTime(h.Now())
			g.Unowned += more
			h.noteAdded(g, t, count-more, count)
			g.ownersChanged(h.Now(), h.Faults)
		}
	}
}

// Now is the current time of the run.
func (h *History) Now() clock.Instant { return h.Clock.Now() }

// Event is the number of the current event, for the checkers.
func (h *History) Event() uint64 {
	event := h.Clock.Event()
	if event >= h.times.next {
		h.times.note(event, h.Now())
	}
	return event
}

// TimeOf is when an event happened.
func (h *History) TimeOf(event uint64) clock.Instant { return h.times.at(event) }

// Count adds one to a tally for something that has just happened, unless the scenario has not begun.
func (h *History) Count(t *Tally) {
	if now := h.Now(); now >= Origin {
		t[h.Faults.PhaseOf(now)]++
	}
}

// At names a partition by the indexes of its topic and itself.
func At[T int | int32](topic, index T) lin.Partition {
	return lin.Partition{Topic: int32(topic), Index: int32(index)}
}

// Partition is what has been observed of a partition.
func (h *History) Partition(p lin.Partition) *Partition {
	return &h.Topics[p.Topic].Partitions[p.Index]
}

// Name is a partition's name in reports; "" if it is none of the scenario's.
func (h *History) Name(p lin.Partition) string {
	if p.Topic < 0 || int(p.Topic) >= len(h.Topics) {
		return ""
	}
	t := &h.Topics[p.Topic]
	if t.Former >= 0 && t.Created == 0 {
		return PartitionName(t.Name, p.Index) + " (deleted)"
	}
	if t.Former >= 0 {
		return PartitionName(t.Name, p.Index) + " (recreated)"
	}
	return PartitionName(t.Name, p.Index)
}

// PartitionName is Kafka's name of a partition: orders-3.
func PartitionName(topic string, index int32) string { return topic + "-" + strconv.Itoa(int(index)) }

// The kinds of findings that no checker makes.
const (
	CorruptRecord    = "corrupt-record"
	DecodersDisagree = "decoders-disagree"
	SkippedByGroup   = "skipped-by-group"
	ConsumerStopped  = "consumer-stopped"
	StaleOffset      = "offset-of-a-deleted-topic"
	WrongTimeOffset  = "wrong-offset-for-a-time"
)

// findingsMax bounds the findings that are kept; the rest are counted.
const findingsMax = 100

// Findings are violations that need no checker.
type Findings struct {
	List  []reports.Finding // the first ones
	Total int
}

// Found records a finding.
func (h *History) Found(kind string, p lin.Partition, offset int64, text string) {
	if h.Findings.Total++; len(h.Findings.List) < findingsMax {
		h.Findings.List = append(h.Findings.List, reports.Finding{
			Kind: kind, Claim: guaranteeOf(kind), Partition: h.Name(p), Offset: offset, Text: text, AtSeconds: Seconds(h.Now()), Event: h.Event(),
		})
	}
}

// Corrupt records that a reader received a record that differs from what was sent.
func (h *History) Corrupt(reader int32, p lin.Partition, offset int64, what string) {
	h.Found(CorruptRecord, p, offset, fmt.Sprintf("%s received %s", h.ReaderName(reader), what))
}

// FinishLog ends the check of the logs, and returns its report.
func (h *History) FinishLog() *lin.Report {
	h.log = *h.Checkers.Log.Current().Finish()
	return &h.log
}

// Close ends the measurement of all stalls. A group that is meant to be stopped waits for nothing, and neither
// does a partition whose last record has failed: no producer has tried it since.
func (h *History) Close() {
	now := h.Now()
	for t := range h.Topics {
		if h.Topics[t].Deleted > 0 {
			continue // its producers wait for the topic that replaces it
		}
		for i := range h.Topics[t].Partitions {
			p := &h.Topics[t].Partitions[i]
			p.Produce.Close(p.gaveUp, max(p.gaveUp, p.back), h.Faults)
			p.Leaderless.Close(now, clock.Never, h.Faults)
		}
	}
	for _, g := range h.Groups {
		if !h.Real {
			g.addPausedTime(now)
			g.excludeAbsence(&g.Unstable, now, h.Faults)
			g.Unstable.Close(now, clock.Never, h.Faults)
		}
		for t := range g.Partitions {
			for p := range g.Partitions[t] {
				s := &g.Partitions[t][p].Fetch
				if g.Share && s.waiting && h.BehindFrontier(g, At(t, p), h.Partition(At(t, p)).AckedEnd) == 0 {
					s.waiting = false // what it waited for was aborted or deleted
				}
				s.own = h.ownWait(g, At(t, p))
				g.excludeAbsence(s, now, h.Faults)
				s.Close(now, clock.Never, h.Faults)
			}
		}
	}
	for _, s := range []*Stall{&h.Cluster.Admin, &h.Cluster.Coordinators, &h.Cluster.UnderReplicated, &h.Cluster.UnderMinISR} {
		s.Close(now, clock.Never, h.Faults)
	}
	h.closeTransactions()
}
