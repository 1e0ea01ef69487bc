// Package reports owns what a run looks like to people and tools: the terminal
// summary, result.json, JUnit XML, histogram logs and the HTML page. It renders
// a Result; it measures nothing and decides nothing.
package reports

import (
	"iter"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/windtunnel/windtunnel/internal/scenario/importnote"
)

// Verdict is a run's outcome.
type Verdict string

// The verdicts, and simrun's exit status for each.
const (
	Pass         Verdict = "pass"         // 0: every claim and threshold held
	Fail         Verdict = "fail"         // 1: a claim or a threshold failed
	Inconclusive Verdict = "inconclusive" // 3: something could not be decided
)

// Result is all that is known about one run. Times named *_seconds are virtual
// seconds since the start of the run unless they say otherwise.
type Result struct {
	Scenario       string   `json:"scenario"`
	Description    string   `json:"description,omitempty"`
	KnownBugs      []string `json:"known_bugs,omitempty"` // rules that the broker was made to break
	File           string   `json:"file,omitempty"`       // as it was named on the command line
	Seed           uint64   `json:"seed"`
	Verdict        Verdict  `json:"verdict"`
	Reasons        []Reason `json:"typed_reasons,omitempty"` // why the verdict is not pass; With sets both
	Real           bool     `json:"real,omitempty"`          // on processes: unless InLockstep, times are real and nothing repeats it
	Against        string   `json:"against,omitempty"`       // what the nodes ran, if not our broker: "Apache Kafka 4.4.0"
	Partial        bool     `json:"partial,omitempty"`       // interrupted: figures cover the time up to then
	TraceHash      string   `json:"trace_hash"`
	Events         uint64   `json:"events"`
	VirtualSeconds float64  `json:"virtual_seconds"`
	CPUSeconds     float64  `json:"cpu_seconds"`
	PeakRSSBytes   int64    `json:"peak_rss_bytes"`
	TempFileBytes  int64    `json:"temp_file_bytes,omitempty"`
	Replay         string   `json:"replay"`               // the command that repeats this run
	MoreSeeds      string   `json:"more_seeds,omitempty"` // the command that runs the scenario with other seeds
	Fix            string   `json:"fix,omitempty"`        // the command that searches for settings with which it passes
	Build          string   `json:"build,omitempty"`      // the program that made it: its version and a hash of the executable

	// StoppedSeconds is when a partial run stopped, on the clock of the timeline. VirtualSeconds also counts the warm-up,
	// during which this is negative.
	StoppedSeconds *float64 `json:"stopped_seconds,omitempty"`

	// Causes explain missed thresholds, violated guarantees, losses and long stalls. A real run has none.
	Causes []Cause `json:"causes,omitempty"`
	// Experiments is nil unless the causes were tested by further runs.
	Experiments *Experiments `json:"experiments,omitempty"`
	// Timeline is nil for a real run, unless it is a load test.
	Timeline *Timeline `json:"timeline,omitempty"`

	// LatencyBreakdown has the p50 and the p99, where requests of that latency were followed. A real or fast run has none.
	LatencyBreakdown []LatencyBreakdown `json:"latency_breakdown,omitempty"`
	// Headroom has the phases of the run in their order. A real run has none.
	Headroom []Headroom `json:"headroom,omitempty"`
	// Limits has the resources that fill up. Shortage is nil unless one of them runs out, in the run or after it.
	Limits   []LimitUse `json:"limits,omitempty"`
	Shortage *Shortage  `json:"shortage,omitempty"`

	// Scale is the N of a 1/N scale model, whose counts of records and bytes are the model's; 0 at full size.
	Scale int64 `json:"scale,omitempty"`

	// Fast is set if the run was allowed to send in bursts, and Bursts then says how it did.
	Fast   bool    `json:"fast,omitempty"`
	Bursts *Bursts `json:"bursts,omitempty"`

	// Fidelity is nil for a real run.
	Fidelity *Fidelity `json:"fidelity,omitempty"`

	// Warnings name machines that cannot sustain the load, and troubles that no threshold has to catch. They do not change the verdict.
	Warnings []string `json:"warnings,omitempty"`
	// ImportNotes say what the import of the scenario could not settle. Warnings has the gravest of them too.
	ImportNotes []importnote.Note `json:"import_notes,omitempty"`
	// History counts the records that topics held before the run; nil if there were none.
	History *History `json:"history,omitempty"`
	// NotChecked lists what the verdict does not cover, one sentence each.
	NotChecked []string `json:"not_checked,omitempty"`

	// Program is the user's own program under simrun exec. Records and the rest are about the built-in workload.
	Program *Program `json:"program,omitempty"`

	// LoadTest is set for a run of k6 or bench.
	LoadTest *LoadTest `json:"load_test,omitempty"`

	// Failovers and Mirrors are those of a scenario with several clusters.
	Failovers []Failover `json:"failovers,omitempty"`
	Mirrors   []Mirror   `json:"mirrors,omitempty"`

	// Stuck lists the clients that got no more work done once the faults were over.
	Stuck []Stuck `json:"stuck,omitempty"`
	// Shortfalls stand beside the verdict.
	Shortfalls []Shortfall `json:"shortfalls,omitempty"`

	Records      Records       `json:"records"`
	Transactions *Transactions `json:"transactions,omitempty"`
	// Harms names the records that were lost, duplicated, reordered or skipped.
	Harms []Harm `json:"harms,omitempty"`
	// PassedOver names the groups that went on behind records which they were never given.
	PassedOver []PassedOver `json:"passed_over,omitempty"`
	Groups     []Group      `json:"groups,omitempty"`
	Claims     []Claim      `json:"claims"`
	Thresholds []Threshold  `json:"thresholds"`
	Anomalies  []Finding    `json:"anomalies"`
	// AnomaliesTotal counts all of them; Anomalies holds the first ones.
	AnomaliesTotal int            `json:"anomalies_total"`
	PermittedLoss  *PermittedLoss `json:"permitted_loss,omitempty"`

	// Linearizability is nil in a result of an older release, and of a run that crashed.
	Linearizability *Linearizability `json:"linearizability,omitempty"`

	FaultsInjected      int     `json:"faults_injected"`
	Faults              []Fault `json:"faults"`
	Elections           int     `json:"elections"`            // of partition leaders after the first
	ControllerElections int     `json:"controller_elections"` // of the active controller after the first
	ISRShrinks          int     `json:"isr_shrinks"`
	ISRExpands          int     `json:"isr_expands"`
	Rebalances          int     `json:"rebalances"`
	ProduceRetries      int64   `json:"produce_retries"`
	// FencedMembers counts the static members that stopped because their coordinator
	// had lost, as the configuration permits, the member id that it had given them.
	FencedMembers int   `json:"fenced_members,omitempty"`
	ProduceErrors int64 `json:"produce_errors"` // shown to the application
	// CallErrors counts the other errors that applications saw: commits and transaction calls that threw.
	CallErrors int64 `json:"call_errors,omitempty"`
	// ClientErrors counts what clients were told, by text: in the simulation ProduceErrors by
	// Kafka's name or the setting that ended them, in the real world whatever franz-go said.
	ClientErrors map[string]int64 `json:"client_errors,omitempty"`

	Latency            Latency            `json:"latency"`
	Unavailability     []Unavailability   `json:"unavailability"`
	Stalls             []Stall            `json:"stalls"`
	PartitionLatency   []PartitionLatency `json:"partition_latency,omitempty"`
	Clients            []Client           `json:"clients,omitempty"`
	RPO                RPO                `json:"rpo"`
	RTOSeconds         float64            `json:"rto_seconds"`          // the longest of Outages; -1 if a stall never ended or a client is stuck
	LagRecoverySeconds float64            `json:"lag_recovery_seconds"` // last heal to lag back at its baseline; -1 if never
	Outages            []Outage           `json:"outages,omitempty"`    // the first hundred, and the longest
	PeakLagRecords     int64              `json:"peak_lag_records"`
	ZoneTraffic        []ZoneTraffic      `json:"zone_traffic"`
	ObjectStores       []ObjectStore      `json:"object_stores,omitempty"` // one for each cluster with a tiered topic

	Nodes []Node `json:"nodes"`
	// Damaged names the partitions in whose files a fault has changed bytes.
	Damaged []string `json:"damaged_partitions,omitempty"`
	Halts   []Halt   `json:"halts,omitempty"`
	// FailedDisks are the log directories that have gone offline on brokers with several.
	FailedDisks []FailedDisk  `json:"failed_disks,omitempty"`
	Series      []SeriesPoint `json:"series"` // one per virtual second

	// Unknown has the JSON keys of the figures that a real run cannot see. Their fields are 0, and result.json has null.
	Unknown []string `json:"unknown_figures,omitempty"`

	// LatencyHistograms is set in a result that was read from JSON. Call CoarseHistograms for any result.
	LatencyHistograms []LatencyHistogram `json:"latency_histograms,omitempty"`
	// Histograms in nanoseconds, by name ("produce.before", ...); written as
	// .hgrm and V2 logs, not into the JSON.
	Histograms []NamedHistogram `json:"-"`
	// Pictures are porcupine's pages about violations, by the names of their files. They are not in the JSON either.
	Pictures map[string][]byte `json:"-"`
}

// InLockstep reports whether real programs have run in virtual time, so that the seed repeats the run.
func (r *Result) InLockstep() bool { return r.Real && r.TraceHash != "" }

// Time names the time that passed in a run, for people.
func (r *Result) Time() string {
	if r.Real && !r.InLockstep() {
		return "real"
	}
	return "virtual"
}

// History counts the records that topics held before the run. Of Records only Lost and Redelivered include them.
type History struct {
	Records   int64 `json:"records"`
	Delivered int64 `json:"delivered"`
}

// Records counts records by fate.
type Records struct {
	Offered     int64 `json:"offered"`
	Acked       int64 `json:"acked"`
	Delivered   int64 `json:"delivered"`   // once for each group: the sum of the accounts' Delivered
	Deliveries  int64 `json:"deliveries"`  // every time that an application received a record
	Lost        int64 `json:"lost"`        // acked, and gone
	Duplicated  int64 `json:"duplicated"`  // at two offsets of a log
	Redelivered int64 `json:"redelivered"` // to the same group after a rewind
	Reordered   int64 `json:"reordered"`
	Unverified  int64 `json:"unverified"` // could not be checked
	Unknown     int64 `json:"unknown"`    // the producer never learned the outcome
	Failed      int64 `json:"failed"`     // certainly not appended
	// Compacted counts the offsets of compacted topics at which the last reading found
	// nothing.
	Compacted int64 `json:"compacted,omitempty"`
}

// Transactions counts transactions by how they have ended.
type Transactions struct {
	Committed int64 `json:"committed"`
	Aborted   int64 `json:"aborted"`
	// TimedOut counts those of the aborted that were open for longer than transaction.timeout.ms.
	TimedOut int64 `json:"timed_out,omitempty"`
	// Unknown counts those of which the commit was asked for by a producer that never learned more.
	Unknown int64 `json:"unknown,omitempty"`
	// AbortedRecords counts the records that had been acknowledged in those that were aborted.
	AbortedRecords int64 `json:"aborted_records,omitempty"`
}

// Group is what a consumer group has paid for its rebalances, and what it has left.
type Group struct {
	Group string `json:"group"`
	// PausedPartitionSeconds adds up for how long its partitions had no living owner.
	PausedPartitionSeconds float64 `json:"paused_partition_seconds"`
	Rebalances             int64   `json:"rebalances"`
	Redelivered            int64   `json:"redelivered"`
	// LatePolls is how often a member was out of the group because its application had not
	// polled for max.poll.interval.ms.
	LatePolls int64 `json:"late_polls,omitempty"`
	// LateAcknowledgements counts records of a share group that a member acknowledged in vain: its
	// lock on them was over, as after share.record.lock.duration.ms or a change of leaders.
	LateAcknowledgements int64 `json:"late_acknowledgements,omitempty"`
	// GivenUp counts the records that a share group was given as often as share.delivery.count.limit
	// allows, without any member's having accepted or rejected them in time.
	GivenUp int64 `json:"given_up,omitempty"`
	// Unread counts the acknowledged records that a group had still to be given, or a share group to
	// be done with, when the run ended.
	Unread int64 `json:"unread,omitempty"`
	// Account says what became of each record in the group's topics.
	Account *Account `json:"account,omitempty"`
}

// PassedOver is how many records a consumer group was never given, and why.
type PassedOver struct {
	Group   string `json:"group"`
	Records int64  `json:"records"`
	Why     string `json:"why"`
	// NotRunning is how many of the records are from before the group started, or were deleted after it had stopped. They are no harm.
	NotRunning int64 `json:"not_running,omitempty"`
	// OfOlderEpoch is how many of the records an unclean election brought back, at offsets that the group had passed.
	OfOlderEpoch int64 `json:"of_older_epoch,omitempty"`
	// Unfinished is set if the records were delivered, but no application finished them.
	Unfinished bool `json:"unfinished,omitempty"`
}

// Claim is something that the configuration promises, or does not.
type Claim struct {
	Name string `json:"name"`
	// Topics are those that it is about, where it is made of some and not of others; such a
	// claim is listed twice or more often. Nil is all.
	Topics []string `json:"topics,omitempty"`
	Made   bool     `json:"made"`
	Held   bool     `json:"held"` // meaningful if Made
	Why    string   `json:"why"`
	// Unchecked is set if the guarantee applies, but the run cannot see whether it holds. Made is then false.
	Unchecked bool `json:"unchecked,omitempty"`
	// Observed is what the run has shown of a guarantee that the configuration does not give. It is empty if Made is set, and
	// if the workload has nothing that the guarantee is about.
	Observed Observation `json:"observed,omitempty"`
}

// Observation is what became of a guarantee that the configuration does not give.
type Observation string

// The observations.
const (
	Kept    Observation = "kept"
	Broken  Observation = "broken"
	Unknown Observation = "undecided"
)

// Threshold is an expectation of the scenario with what was measured.
type Threshold struct {
	Name     string `json:"name"`     // e.g. produce_latency p99<20ms
	Phase    string `json:"phase"`    // before, during, after, outside, whole
	Measured string `json:"measured"` // with unit
	Held     bool   `json:"held"`
	// Value and Limit are in Unit. Value is nil if there was nothing to measure, and Never for a time that did not end.
	Value *float64 `json:"value,omitempty"`
	Limit float64  `json:"limit,omitempty"`
	Unit  Unit     `json:"unit,omitempty"`
	// Undecided is one that an interrupted, starved or fast run has neither held nor missed.
	Undecided bool   `json:"undecided,omitempty"`
	Why       string `json:"why,omitempty"`
	// Partition and Group say where the longest stall was, if that is what the threshold measures.
	Partition string `json:"partition,omitempty"`
	Group     string `json:"group,omitempty"`
	// Leaderless is set if that stall is the time in which the partition had no leader.
	Leaderless bool `json:"leaderless,omitempty"`
	// ModelError is set if the threshold held by less than the measured error of the simulation. Apache Kafka's figure may be
	// worse than Value by this factor.
	ModelError float64 `json:"model_error,omitempty"`
	// Metric, Series, Stat and Compare are the parts of Name. They are empty in an older result.
	Metric  string   `json:"metric,omitempty"`
	Series  string   `json:"series,omitempty"`
	Stat    string   `json:"stat,omitempty"`
	Compare Relation `json:"compare,omitempty"`
}

// PermittedLoss is acked loss that the configuration allows, predicted from
// inside the cluster and observed from outside.
type PermittedLoss struct {
	Predicted int64 `json:"predicted"`
	Observed  int64 `json:"observed"`
	// Unpredictable: no election explains what acks=0 loses on the way to a broker, nor what
	// was taken for older records.
	Unpredictable bool   `json:"unpredictable,omitempty"`
	Why           string `json:"why"`
}

// Fault is a fault or operation as it was carried out.
type Fault struct {
	Name        string   `json:"name"`   // the verb
	Target      string   `json:"target"` // resolved: names of nodes or zones
	Detail      string   `json:"detail,omitempty"`
	Nodes       []string `json:"nodes,omitempty"` // those it hit
	FromSeconds float64  `json:"from_seconds"`
	ToSeconds   float64  `json:"to_seconds"` // equal to FromSeconds for an instant
	// DelaySeconds is how long the nodes of a deployment still responded after the fault's command had begun.
	DelaySeconds float64 `json:"delay_seconds,omitempty"`
}

// Quantiles of a latency, in milliseconds.
type Quantiles struct {
	Count int64   `json:"count"`
	P50   float64 `json:"p50"`
	P95   float64 `json:"p95"`
	P99   float64 `json:"p99"`
	P999  float64 `json:"p999"`
	Max   float64 `json:"max"`
}

// Phases of a run, relative to the first fault and the last heal.
type Phases struct {
	Before Quantiles `json:"before"`
	During Quantiles `json:"during"`
	After  Quantiles `json:"after"`
	// Outside is before and after together, which thresholds are about.
	Outside Quantiles `json:"outside"`
	Whole   Quantiles `json:"whole"`
}

// Latency is measured from the intended send time.
type Latency struct {
	Produce Phases `json:"produce"` // to the acknowledgement
	E2E     Phases `json:"e2e"`     // to the first delivery
}

// Unavailability of one partition: the longest time in which records were offered
// and none acknowledged, and in which records were there and a group given none.
type Unavailability struct {
	Partition           string  `json:"partition"`
	LongestSeconds      float64 `json:"longest_seconds"`
	FromSeconds         float64 `json:"from_seconds"`
	FetchLongestSeconds float64 `json:"fetch_longest_seconds"`
	FetchFromSeconds    float64 `json:"fetch_from_seconds"`
	HeldUpBy            string  `json:"held_up_by,omitempty"` // the records that ended LongestSeconds
}

// StallUnderReplicated is the What of the Stall in which any partition was short of in-sync replicas.
const StallUnderReplicated = "a partition under-replicated"

// Stall is the longest time in which something else was not as it should be: a
// group not stable, a partition short of replicas, no administrator served.
type Stall struct {
	What           string  `json:"what"`
	LongestSeconds float64 `json:"longest_seconds"` // 0: it never happened
	FromSeconds    float64 `json:"from_seconds"`
}

// PartitionLatency is measured where a threshold is about single partitions.
type PartitionLatency struct {
	Partition string `json:"partition"`
	Kind      string `json:"kind"` // "produce", "end to end"
	Phases
}

// Client is what brokers counted for their quotas of the producers, or the consumers, of
// one name.
type Client struct {
	Name  string `json:"name"`
	Bytes int64  `json:"bytes"` // of Produce requests, or of answers to fetches
	// LongestThrottleSeconds is the longest time for which a broker had one of them wait.
	LongestThrottleSeconds float64 `json:"longest_throttle_seconds"`
}

// RPO is acked data that was never delivered.
type RPO struct {
	Records int64   `json:"records"`
	Bytes   int64   `json:"bytes"`
	Seconds float64 `json:"seconds"` // of acknowledgement time covered; the longest, if the losses lie apart
}

// ZoneTraffic is what one zone sent to another, or to itself.
type ZoneTraffic struct {
	From  string `json:"from"`
	To    string `json:"to"`
	Bytes int64  `json:"bytes"`
}

// Node is one node of the cluster, for the picture.
type Node struct {
	Name     string `json:"name"`
	Zone     string `json:"zone"`
	Role     string `json:"role"` // broker, controller, client
	Boots    int    `json:"boots"`
	Leaders  int    `json:"leaders"` // at the end
	Replicas int    `json:"replicas"`
}

// Halt is a node whose process gave up by itself, as a broker does whose log directory
// has failed.
type Halt struct {
	Node  string `json:"node"`
	Count int    `json:"count"`
	Why   string `json:"why"` // the last time
	// Cause is empty unless a disk has caused the last exit.
	Cause HaltCause `json:"cause,omitempty"`
}

// HaltCause is the error of a disk that has made a process exit.
type HaltCause string

// The causes that reports and checks tell apart.
const (
	HaltDiskFull   HaltCause = "disk_full"
	HaltSyncFailed HaltCause = "sync_failed"
)

// SeriesPoint is one virtual second.
type SeriesPoint struct {
	Second          int64   `json:"second"`
	Acked           int64   `json:"acked"`
	Delivered       int64   `json:"delivered"`
	ProduceP50      float64 `json:"produce_p50_ms"`
	ProduceP99      float64 `json:"produce_p99_ms"`
	ProduceMax      float64 `json:"produce_max_ms"`
	E2EP99          float64 `json:"e2e_p99_ms"`
	Lag             int64   `json:"lag"`
	WorstLag        int64   `json:"worst_partition_lag"`
	MirrorLag       int64   `json:"mirror_lag,omitempty"` // of all mirrors
	UnderReplicated int     `json:"under_replicated"`
	Errors          int64   `json:"errors"`
}

// Intervals hands out histograms with their start and end, in the order of time.
// Each is valid until the next: a day of them would not fit into memory.
type Intervals = iter.Seq[*hdrhistogram.Histogram]

// NamedHistogram is a histogram of nanoseconds.
type NamedHistogram struct {
	Name string
	Hist *hdrhistogram.Histogram
	// Intervals are those of the V2 log, one a virtual second; nil is one for all.
	Intervals Intervals
}
