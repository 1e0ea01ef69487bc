package linearizability

import "github.com/windtunnel/windtunnel/internal/scenario/guarantee"

// Config bounds the streaming checker and says what it may assert.
type Config struct {
	Asserted Asserted
	// AssertedOf says it of each partition, instead of Asserted; nil where all are alike.
	AssertedOf func(Partition) Asserted
	// Name is what people call a partition; nil is its String.
	Name func(Partition) string
	// HotRuns is how many of a partition's newest batches are known exactly, whatever
	// becomes of them; default 8,192, 40 bytes each.
	HotRuns int
	// HotRunsTotal is how many are known exactly over all partitions, as long as their logs
	// hold them or a reader has not passed them; default 16,777,216. Of older ones sums remain, of which a reader who begins in
	// their midst cannot be told to have read the same: Inconclusive.
	HotRunsTotal int
	// PendingMax bounds batches in flight, unknown or acknowledged without being
	// placed, over all partitions; default 1,048,576. Beyond it: Inconclusive.
	PendingMax int
	// Store takes the batches that are known exactly but have not been looked at for a while; nil keeps
	// them in memory. It changes no result.
	Store Store
	// ResidentPages is how many pages of 128 batches stay in memory with a Store, besides two for each
	// partition; default 4,096.
	ResidentPages int
}

const (
	hotRunsDefault      = 8192
	hotRunsTotalDefault = 1 << 24
	pendingMaxDefault   = 1 << 20
)

// Checker is the streaming checker. Call it in the order in which things happen:
// that order is its clock. One goroutine. It keeps the floor, the pending batches,
// the hot window, the digests and the readers of each partition, and nothing that
// grows with the number of records (16 bytes and two counters per 65,536 of them).
type Checker struct {
	naming
	config Config
	report Report
	tick   uint64 // calls so far, the real-time order

	partitionIndex table
	recent         *partitionState // of the last call
	partitions     []*partitionState
	pager          pager
	hotRuns        int // over all partitions
	pendingIndex   table
	late           map[BatchID]struct{} // given up, see Unknown
	pending        []pendingBatch
	pendingFree    []int32
	readerIndex    table
	readers        []readerState
	orderIndex     table
	orders         []orderState
	cut            map[BatchID]cutBatch // acknowledged, and lost by an announced truncation
	vanished       map[BatchID]vanishedBatch
	keyed          map[BatchID]keyedBatch // of pending batches in compacted partitions
	seen           Seen                   // of the present read of a compacted partition
	transactions   *TransactionChecker    // nil unless FollowTransactions was called
	finished       bool
	harmCounts     [len(kindNames)]int // of report.Harms, by kind
	sessions       sessions
}

// pendingBatch lives from invocation until it is both placed and returned.
type pendingBatch struct {
	id        BatchID
	floor     int64 // of its partition when it was invoked
	base      int64 // where it was placed, or -1
	told      int64 // with acks below all: where the answer said, -1 once that is cut off
	laterMin  int64 // see laterMinOf
	invoked   uint64
	answered  uint64 // event of its outcome
	tick      uint64 // of its invocation
	ackTick   uint64
	count     int32
	partition int32
	acksAll   bool
	acked     bool
	returned  bool
	failed    bool
	expired   bool // retention deleted the place that the answer told
	listed    bool // among the partition's unplaced batches
	listedAt  int32
}

// readerState is one reader on one partition.
type readerState struct {
	index          int32 // in Checker.readers
	partition      int32
	reader         int32
	generation     uint32 // rises when the position is set, so that old order marks die
	leaderEpoch    int32
	from           int64 // start of its contiguous stretch, -1 before the first read
	position       int64
	former         int64 // its position before truncations that it may not know of yet, -1
	watermark      int64 // last told by a leader, in leaderEpoch; -1 before
	watermarkMax   int64 // highest told, -1 before
	strictFloor    int64 // floor at InvokeRead, -1 when none is outstanding
	strictTick     uint64
	event          uint64
	hint           int64 // absolute number of the run read last
	sumFrom        int64 // the digest below covers [sumFrom, position)
	sum            digest
	blockEnd       int64
	coldInSum      int64  // slots of it that were cold when read
	passed         int64  // offsets of the stretch at which compaction has left nothing
	watermarkedAt  uint64 // when watermark was told
	watermarkMaxAt uint64
}

// orderState is the last batch of one producer seen by one observer in offset order.
type orderState struct {
	id         BatchID
	base       int64
	event      uint64
	generation uint32
}

// partitionState is what is known of one log.
type partitionState struct {
	name          Partition
	index         int32
	asserted      Asserted
	readers       []int32 // in Checker.readers
	floor         int64   // largest end over operations that have returned
	floorEvent    uint64
	watermarkMax  int64
	watermarkAt   uint64
	logStart      int64
	done          int64 // below it the log has nothing, and no reader is there any more
	hot           hotWindow
	batches       batchIndex
	popped        int64 // runs that have left the hot window
	coldEnd       int64 // every slot below is cold or a hole
	blocks        []block
	holes         intervals // cold slots never seen
	forgotten     int64     // below it holes are no longer known
	delivered     intervals
	openWatermark []interval // {hw, event}: told, with the slots around not yet written
	unplaced      unplaced
	invoked       bool
	sample        *Recorder // hears the same calls, or nil
	keys          *keyState // of a compacted partition, else nil
	expiredGap    int64     // at the end: longest stretch below the log start that nobody saw
	lost          int64     // acknowledged records, so far
	unseen        int64     // see PartitionLoss.Unseen
	contradiction Kind      // see PartitionLoss.Contradiction
	wasTruncated  bool
	mayFill       bool // see findMayFill
	drained       bool
	drainEnd      int64
	drainEvent    uint64
}

// NewChecker starts with empty logs.
func NewChecker(config Config) *Checker {
	if config.HotRuns <= 0 {
		config.HotRuns = hotRunsDefault
	}
	if config.HotRunsTotal <= 0 {
		config.HotRunsTotal = hotRunsTotalDefault
	}
	if config.PendingMax <= 0 {
		config.PendingMax = pendingMaxDefault
	}
	if config.ResidentPages <= 0 {
		config.ResidentPages = residentPagesDefault
	}
	return &Checker{config: config, pager: pager{store: config.Store, limit: config.ResidentPages}}
}

// Sample starts a recorder that hears the same calls for one partition, so that
// the caller makes them once. Call it before the first call for the partition, or
// with config.Start at an offset that is committed and ends a batch.
func (c *Checker) Sample(name Partition, config WindowConfig) *Recorder {
	p := c.partition(name)
	config.Asserted = p.asserted
	config.Compacted = p.keys != nil
	p.sample = NewRecorder(name, config)
	p.sample.naming = c.naming
	p.sample.operations.store = c.config.Store
	p.sample.sessions = &c.sessions
	return p.sample
}

func (c *Checker) partition(name Partition) *partitionState {
	if c.recent != nil && c.recent.name == name {
		return c.recent
	}
	if i := c.partitionIndex.get(name.key()); i >= 0 {
		c.recent = c.partitions[i]
	} else {
		c.recent = c.newPartition(name)
	}
	return c.recent
}

func (c *Checker) newPartition(name Partition) *partitionState {
	p := &partitionState{name: name, index: int32(len(c.partitions)), asserted: c.config.Asserted, hot: hotWindow{pager: &c.pager}}
	c.pager.limit += pagesPerPartition
	if c.config.AssertedOf != nil {
		p.asserted = c.config.AssertedOf(name)
	}
	c.partitionIndex.put(name.key(), p.index)
	c.partitions = append(c.partitions, p)
	return p
}

func (c *Checker) reader(p *partitionState, reader int32) *readerState {
	key := uint64(p.index)<<32 | uint64(uint32(reader))
	if i := c.readerIndex.get(key); i >= 0 {
		return &c.readers[i]
	}
	index := int32(len(c.readers))
	c.readerIndex.put(key, index)
	p.readers = append(p.readers, index)
	c.readers = append(c.readers, readerState{
		index: index, partition: p.index, reader: reader, leaderEpoch: -1, from: -1, former: -1,
		watermark: -1, watermarkMax: -1, strictFloor: -1,
	})
	return &c.readers[len(c.readers)-1]
}

// found adds a finding, as a violation or as permitted, by what is asserted.
func (c *Checker) found(f Finding) {
	p := c.partition(f.Partition)
	p.contradict(f.Kind)
	if p.asserted.permits(f.Kind) {
		c.report.Permitted.add(f)
		return
	}
	c.report.Findings.add(f)
}

func (a *Asserted) permits(kind Kind) bool {
	switch kind.Claim() {
	case guarantee.ClaimNoLostAcks:
		return !a.NoLostAcks
	case guarantee.ClaimNoBrokerDuplicates:
		return !a.NoDuplicates
	case guarantee.ClaimNoReorder:
		return !a.NoReorder
	case guarantee.ClaimHighWatermarkMonotonic:
		return !a.HighWatermarkMonotonic
	case guarantee.ClaimNewestKept:
		return !a.NewestKept
	case guarantee.ClaimCompactionLags:
		return !a.CompactionLags
	case guarantee.ClaimNoResurrectedKeys:
		return !a.NoResurrectedKeys
	}
	return false
}
