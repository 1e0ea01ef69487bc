// Package guarantee says which guarantees a configuration gives under the planned faults, and why. It decides before the run.
// The checkers test every history all the same: a guarantee only says whether a failure is a bug or the configuration's fault.
package guarantee

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// Names of the claims, as scenario files and reports spell them.
const (
	ClaimNoLostAcks             = "no_lost_acks"
	ClaimNoBrokerDuplicates     = "no_broker_duplicates"
	ClaimNoReorder              = "no_reorder"
	ClaimNoDivergentReplicas    = "no_divergent_replicas"
	ClaimHighWatermarkMonotonic = "high_watermark_monotonic"
	ClaimReadCommitted          = "read_committed"
	ClaimNoOffsetRewind         = "no_offset_rewind"
	ClaimSingleOwner            = "single_owner"
	// Where a scenario asks for it:
	ClaimNoPhantomReads = "no_phantom_reads"
	// Where a group copies what it reads:
	ClaimExactlyOnce = "exactly_once"
	// Where there are share groups:
	ClaimAcceptedOnce   = "accepted_once"
	ClaimSingleHolder   = "single_holder"
	ClaimDeliveryCounts = "delivery_counts"
	// Where a share group has a dead-letter queue:
	ClaimDeadLetters = "dead_letters"
	// Of compacted topics only:
	ClaimNewestKept        = "newest_kept"
	ClaimCompactionLags    = "compaction_lags"
	ClaimNoResurrectedKeys = "no_resurrected_keys"
)

// Claim is one promise of the configuration, computed before the run.
type Claim struct {
	Name string `json:"name"`
	Made bool   `json:"made"`
	Why  string `json:"why"` // one sentence, either way
	// Topics are those that it is about, where it is made of some topics and not of
	// others; nil is all.
	Topics []string `json:"topics,omitempty"`
	// Idle is set if the workload has nothing that the guarantee could be about.
	Idle bool `json:"-"`
}

func newClaim(name string, made bool, why string) Claim {
	return Claim{Name: name, Made: made, Why: why}
}

// FlushPolicy says what an acknowledgement means on one replica's disk.
type FlushPolicy uint8

const (
	// FlushByOS: unsynced pages die with the power (Kafka's default).
	FlushByOS FlushPolicy = iota
	// FlushBeforeAck: a replica syncs before it counts towards an acknowledgement.
	FlushBeforeAck
)

// ProducerTraits are the settings of one group of producers that matter to claims.
type ProducerTraits struct {
	Acks       int // -1 (all), 0 or 1
	Idempotent bool
	// Library is how a client library other than Java's differs; nil for Java's.
	Library       *LibraryTraits
	MaxInFlight   int  // max.in.flight.requests.per.connection, >= 1
	Transactional bool // has a transactional.id, which spans sessions
	// Restarts: the faults or operators restart producers, so that a batch may be
	// sent again by a new session.
	Restarts bool
}

// FaultTraits are the planned faults that matter to claims.
type FaultTraits struct {
	// DiskLosingReplicas is the largest number of replicas of one partition that
	// can lose acknowledged bytes at the same time: lost or emptied disks, and,
	// under FlushByOS, power loss. Killing a process loses nothing.
	DiskLosingReplicas int
	// DisksLost is the part of them that fsync does not protect against: wiped,
	// replaced or corrupted disks, as opposed to unsynced pages.
	DisksLost int
	// UncleanRestarts is the largest number of replicas of one partition that may
	// start again, at the same time, from anything but a clean shutdown: those
	// above, and killed processes. A killed process loses nothing, but the
	// controller cannot tell (KIP-966): none of them is eligible to lead.
	UncleanRestarts int
	// ProducerStateExpires: a producer may pause longer than
	// producer.id.expiration.ms.
	ProducerStateExpires bool
	// PartitionsAdded: an operator adds partitions, which remaps keys.
	PartitionsAdded bool
}

// ConsumerTraits are the settings of the consumers that matter to claims.
type ConsumerTraits struct {
	ReadCommitted bool
	Shares        bool // it is of a share group (KIP-932)
	Copies        bool // what it is given, in the transaction that commits its offsets
	// OffsetsExpire: a group may stay empty longer than offsets.retention.minutes.
	OffsetsExpire bool
	// OffsetsReset: an operator uses the reset tool.
	OffsetsReset bool
}

// GroupTraits describe a topic in which coordinators keep what they know: commits and
// generations in __consumer_offsets, transactions in __transaction_state, what share groups are done with in
// __share_group_state. A ReplicationFactor of 0 says that the caller
// knows it to be as durable as the claims need.
type GroupTraits struct {
	ReplicationFactor int
	MinInsyncReplicas int // of the topic: the brokers' default
	UncleanElection   bool
	Faults            FaultTraits // what they do to the topic's replicas, which may be more than others have
}

// Configuration is what the claims are a function of.
type Configuration struct {
	ReplicationFactor int
	MinInsyncReplicas int
	UncleanElection   bool // unclean.leader.election.enable
	EligibleLeaders   bool // eligible leader replicas (KIP-966)
	// EpochValidation: produce requests are fenced by producer epoch (KIP-360, KIP-890).
	EpochValidation bool
	Flush           FlushPolicy
	Producers       []ProducerTraits
	Consumers       []ConsumerTraits
	Groups          GroupTraits
	Transactions    GroupTraits // of __transaction_state
	ShareState      GroupTraits // of __share_group_state
	DeadLetters     bool        // a share group has a dead-letter queue, which is one of the topics
	NoLettersYet    bool        // share.version is below 2, be it for a while
	// LettersMistimed: clocks can differ by more than a dead-letter queue's limits on timestamps allow.
	LettersMistimed bool
	Unverified      bool // a leader appends to a transaction without asking whether it is open
	Faults          FaultTraits
	Compaction      CompactionTraits
	RemoteMetadata  GroupTraits // of __remote_log_metadata; zero unless one of the topics is tiered
}

// CompactionTraits describe the compacted topics, the strictest deciding.
type CompactionTraits struct {
	Topics int // how many are compacted; 0 makes no claim about them
	// DeletedToo: a compacted topic has cleanup.policy=compact,delete.
	DeletedToo            bool
	MinLagMillis          int64 // the least min.compaction.lag.ms
	DeleteRetentionMillis int64 // the least delete.retention.ms
	PassMillis            int64 // bound of one pass of a cleaner
	// AwayMillis bounds how long the faults keep a replica from following its leader.
	AwayMillis int64
	// ClocksWrong: a fault sets clocks of brokers or producers, by which age is measured.
	ClocksWrong bool
	// MarkersMissed: a replica may be away while the cleaner removes a transaction's marker.
	MarkersMissed bool
}

// Claims is the whole list, in a fixed order. A claim stands in it twice or more often
// where topics differ, first for those of which it is made.
type Claims []Claim

// ComputeClaims applies the table of conditions. It is called before the run.
func ComputeClaims(c *Configuration) Claims {
	claims := Claims{
		claimNoLostAcks(c), claimNoDuplicates(c), claimNoReorder(c), claimNoDivergence(c),
		claimWatermark(c), claimReadCommitted(c), claimNoRewind(c),
		claimSingleOwner(c),
	}
	if slices.ContainsFunc(c.Consumers, func(t ConsumerTraits) bool { return t.Copies }) {
		claims = append(claims, claimExactlyOnce(c))
	}
	if slices.ContainsFunc(c.Consumers, func(t ConsumerTraits) bool { return t.Shares }) {
		claims = append(claims, claimAcceptedOnce(c), claimSingleHolder(c), claimDeliveryCounts(c))
	}
	if c.DeadLetters {
		claims = append(claims, claimDeadLetters(c))
	}
	if c.Compaction.Topics > 0 {
		for _, claim := range []Claim{claimNewestKept(c), claimCompactionLags(c), claimNoResurrection(c)} {
			if why := outcomesUnsafe(c); claim.Made && why != "" && slices.ContainsFunc(c.Producers, func(p ProducerTraits) bool { return p.Transactional }) {
				claim = newClaim(claim.Name, false, "Compaction keeps only committed records. "+why)
			}
			claims = append(claims, claim)
		}
	}
	return claims
}

// Made reports whether a claim is in the list and made, of one topic at least.
func (c Claims) Made(name string) bool {
	return slices.ContainsFunc(c, func(claim Claim) bool { return claim.Name == name && claim.Made })
}

// MadeOfAll reports whether it is made of every topic.
func (c Claims) MadeOfAll(name string) bool {
	return c.Made(name) && !slices.ContainsFunc(c, func(claim Claim) bool { return claim.Name == name && !claim.Made })
}

// MadeOf reports whether it is made of a topic.
func (c Claims) MadeOf(name, topic string) bool {
	return slices.ContainsFunc(c, func(claim Claim) bool {
		return claim.Name == name && claim.Made && (claim.Topics == nil || slices.Contains(claim.Topics, topic))
	})
}

// LibraryTraits describe a producer's client library. Each text is a sentence that a claim adds to its reason.
type LibraryTraits struct {
	// Acks and Idempotence name the library's settings for them.
	Acks, Idempotence string
	// Reorders says how later batches overtake a retry; empty if they do not.
	Reorders string
	// ReusesSequences says how an idempotent producer gives the sequence of a failed batch to another; empty if it does not.
	ReusesSequences string
}

func (p *ProducerTraits) library() LibraryTraits {
	if p.Library == nil {
		return LibraryTraits{}
	}
	return *p.Library
}

func sentences(first, second string) string { return strings.TrimSpace(first + " " + second) }

func claimNoLostAcks(c *Configuration) Claim {
	for _, p := range c.Producers {
		if p.Acks != -1 {
			why := fmt.Sprintf("A producer uses acks=%d, so a record is acknowledged before the in-sync replicas have it.", p.Acks)
			return newClaim(ClaimNoLostAcks, false, sentences(why, p.library().Acks))
		}
		if why := p.library().ReusesSequences; why != "" {
			return newClaim(ClaimNoLostAcks, false, sentences(why, "A broker that has stored the first acknowledges the second as a duplicate."))
		}
	}
	stays, why := committedStays(c)
	if risk := forgets(c, &c.RemoteMetadata, "__remote_log_metadata"); stays && risk != "" {
		return newClaim(ClaimNoLostAcks, false, risk+", so the brokers can forget a segment that is only in the object store.")
	}
	return newClaim(ClaimNoLostAcks, stays, why)
}

// NoPhantomReads is the claim that what was delivered is still there at the end. It
// is not in the list of ComputeClaims: a scenario asks for it. Readers are given
// committed records only, whatever acks the producers asked for (KIP-966).
func NoPhantomReads(c *Configuration) Claim {
	if stays, why := committedStays(c); !stays {
		return newClaim(ClaimNoPhantomReads, false, "Delivered records can be lost. "+why)
	}
	return newClaim(ClaimNoPhantomReads, true, "Only committed records are delivered, so every delivered record stays in the log.")
}

// committedStays tells whether no fault takes away what the in-sync replicas have.
func committedStays(c *Configuration) (stays bool, why string) {
	not := func(format string, args ...any) (bool, string) { return false, fmt.Sprintf(format, args...) }
	c = new(*c)
	c.MinInsyncReplicas = min(c.MinInsyncReplicas, c.ReplicationFactor) // Kafka's effective value (KIP-966)
	losing, protection := c.Faults.DiskLosingReplicas, "power loss or disk loss"
	if c.Flush == FlushBeforeAck {
		losing, protection = c.Faults.DisksLost, "disk loss (fsync before the acknowledgement covers power loss)"
	}
	switch {
	case c.ReplicationFactor == 1 && (c.UncleanElection || losing > 0 || c.Flush != FlushBeforeAck):
		return not("replication.factor=1, so a record has no second copy.")
	case c.UncleanElection:
		return not("Unclean leader election is enabled, so a replica that lacks acknowledged records can become leader.")
	case losing == 0 && c.Flush == FlushBeforeAck:
		return true, "With acks=all every record is synced before it is acknowledged, and no fault destroys a disk."
	case c.MinInsyncReplicas < 2 && losing >= c.ReplicationFactor: // no higher min.insync.replicas would help
		return not("The faults can destroy data on all %d replicas of one partition at once through %s.", c.ReplicationFactor, protection)
	case c.MinInsyncReplicas < 2:
		return not("min.insync.replicas=%d, so the leader alone can acknowledge a record and then lose it.", c.MinInsyncReplicas)
	case losing >= c.MinInsyncReplicas:
		return not("The faults can destroy data on %s of one partition at once through %s, and min.insync.replicas=%d guarantees only %d copies.", replicas(losing), protection, c.MinInsyncReplicas, c.MinInsyncReplicas)
	case losing > 0 && c.Faults.UncleanRestarts >= c.MinInsyncReplicas:
		return not("The faults can crash %s of one partition at once. With no clean replica left (min.insync.replicas=%d), "+
			"the last leader is elected again, and it may have lost data through %s.", replicas(c.Faults.UncleanRestarts), c.MinInsyncReplicas, protection)
	case losing > 0 && !c.EligibleLeaders:
		return not("A replica can lose data through %s, and without eligible leader replicas (KIP-966) it can be the last member of the ISR.", protection)
	}
	if losing == 0 {
		return true, fmt.Sprintf("With acks=all, min.insync.replicas=%d and no unclean election, every acknowledged record has "+
			"at least %d copies. No fault in this scenario destroys data on disk.", c.MinInsyncReplicas, c.MinInsyncReplicas)
	}
	return true, fmt.Sprintf("With acks=all, min.insync.replicas=%d and no unclean election, every acknowledged record has "+
		"at least %d copies. The faults can destroy at most %d of them at once.", c.MinInsyncReplicas, c.MinInsyncReplicas, losing)
}

func claimNoDuplicates(c *Configuration) Claim {
	not := func(why string) Claim { return newClaim(ClaimNoBrokerDuplicates, false, why) }
	for _, p := range c.Producers {
		switch {
		case !p.Idempotent && !p.Transactional:
			return not(sentences("A producer is not idempotent, so a retry after a lost response is appended again.", p.library().Idempotence))
		case p.library().ReusesSequences != "":
			return not(sentences(p.Library.ReusesSequences, "The retry gets a new one, so the broker cannot recognize it."))
		case p.Restarts && !p.Transactional:
			return not("A producer restarts without a transactional id, so the broker cannot recognize its retries.")
		}
	}
	switch {
	case len(c.Producers) > 0 && !c.EpochValidation:
		return not("Producer epochs are not validated, so a batch of an old session can still be appended.")
	case c.Faults.ProducerStateExpires:
		mark.Hit("producers-expire")
		return not("A producer's state can expire while it is idle, so the broker may not recognize its retry.")
	}
	return newClaim(ClaimNoBrokerDuplicates, true, "Every producer is idempotent and keeps its session or has a "+
		"transactional id, producer epochs are validated, and producer state outlasts every pause.")
}

func claimNoReorder(c *Configuration) Claim {
	late := ""
	for _, p := range c.Producers {
		if !p.Idempotent && !p.Transactional {
			late = "; a batch that a non-idempotent producer has abandoned can still arrive late"
		}
		if p.Acks == 0 {
			mark.Hit("orphan-of-a-closed-connection")
			return newClaim(ClaimNoReorder, false, "A producer uses acks=0, so after a reconnect its new batches can overtake "+
				"those still in flight on the old connection.")
		}
		if why := p.library().Reorders; why != "" {
			return newClaim(ClaimNoReorder, false, why)
		}
		if !p.Idempotent && !p.Transactional && p.MaxInFlight != 1 && p.Library == nil {
			return newClaim(ClaimNoReorder, false, fmt.Sprintf("A non-idempotent producer has %d requests in flight, so a retry "+
				"can land behind a later batch.", p.MaxInFlight))
		}
	}
	if c.Faults.ProducerStateExpires {
		for _, p := range c.Producers {
			if (p.Idempotent || p.Transactional) && p.MaxInFlight != 1 {
				mark.Hit("retry-of-the-forgotten")
				return newClaim(ClaimNoReorder, false, fmt.Sprintf("A producer's state can expire while it has %d requests in "+
					"flight, so a retry can land behind later batches.", p.MaxInFlight))
			}
		}
	}
	if c.Faults.PartitionsAdded {
		return newClaim(ClaimNoReorder, true, "Every producer is idempotent or keeps one request in flight"+late+"; order per key is not guaranteed, because partitions are added.")
	}
	return newClaim(ClaimNoReorder, true, "Every producer is idempotent or keeps one request in flight, so each partition holds the batches of one process in the order sent"+late+".")
}

func claimNoDivergence(c *Configuration) Claim {
	if c.UncleanElection {
		return newClaim(ClaimNoDivergentReplicas, false, "Unclean leader election is enabled, so replicas can disagree until "+
			"they reconcile, and consumers can see that.")
	}
	return newClaim(ClaimNoDivergentReplicas, true, "Without unclean elections, replicas always agree below the high watermark.")
}

func claimWatermark(c *Configuration) Claim {
	if c.UncleanElection {
		return newClaim(ClaimHighWatermarkMonotonic, false, "Unclean leader election is enabled, so the high watermark can fall when records are lost.")
	}
	return newClaim(ClaimHighWatermarkMonotonic, true, "Without unclean elections, a leader's high watermark, last stable "+
		"offset and log start offset never go back within its epoch. A follower's can lag (KIP-392).")
}

func claimReadCommitted(c *Configuration) Claim {
	transactional, reading := false, false
	for _, p := range c.Producers {
		transactional = transactional || p.Transactional
	}
	for _, consumer := range c.Consumers {
		reading = reading || consumer.ReadCommitted
	}
	if !transactional || !reading {
		return Claim{Name: ClaimReadCommitted, Idle: true, Why: "No read_committed consumer reads from a transactional producer."}
	}
	if why := outcomesUnsafe(c); why != "" {
		return newClaim(ClaimReadCommitted, false, why)
	}
	return newClaim(ClaimReadCommitted, true, "Every read_committed group receives exactly the records of committed "+
		"transactions, in order. A transaction has the same outcome in all partitions, even if its producer never learns it.")
}

const markersMissed = "The faults can keep a replica of a compacted topic away for longer than delete.retention.ms, so it may miss the marker that ends a transaction."

// outcomesUnsafe says why the log may contradict the outcome of a transaction; "" if it may not.
func outcomesUnsafe(c *Configuration) string {
	if stays, why := committedStays(c); !stays {
		return "Committed records or their markers can be lost. " + why
	}
	if c.Compaction.MarkersMissed {
		return markersMissed
	}
	if c.Unverified {
		return "Leaders do not verify that a transaction is still open, so a late batch may hang, or end with another transaction."
	}
	if why := forgets(c, &c.Transactions, "__transaction_state"); why != "" {
		return why + ", so the outcome of a transaction can be lost."
	}
	return ""
}

func claimExactlyOnce(c *Configuration) Claim {
	not := func(why string) Claim { return newClaim(ClaimExactlyOnce, false, why) }
	if stays, why := committedStays(c); !stays {
		return not("Records, their copies or transaction markers can be lost. " + why)
	}
	why := groupsForget(c)
	if why == "" {
		why = forgets(c, &c.Transactions, "__transaction_state")
	}
	switch {
	case why != "":
		return not(why + ", so records can be copied twice.")
	case c.Compaction.MarkersMissed:
		return not(markersMissed)
	case c.Unverified:
		return not("Leaders do not verify that a transaction is open, so a late copy can be committed with the next transaction.")
	case slices.ContainsFunc(c.Consumers, func(t ConsumerTraits) bool { return t.Copies && t.OffsetsExpire }):
		return not("The offsets of a copying group can expire while it is empty, so records can be copied twice.")
	}
	return newClaim(ClaimExactlyOnce, true, "A group that commits its offsets in the transactions that it writes produces "+
		"exactly one committed copy of each record.")
}

// shareForgets says why a share group may be given again what it was done with.
func shareForgets(c *Configuration) (why string) {
	if stays, why := committedStays(c); !stays {
		return "Records can be lost and their offsets reused. " + why
	}
	if why = forgets(c, &c.ShareState, "__share_group_state"); why == "" {
		why = groupsForget(c)
	}
	if why != "" {
		why += ", so a share group's acknowledgements can be lost."
	}
	return why
}

func claimAcceptedOnce(c *Configuration) Claim {
	if why := shareForgets(c); why != "" {
		return newClaim(ClaimAcceptedOnce, false, why)
	}
	return newClaim(ClaimAcceptedOnce, true, "Once the leader confirms that a member accepted or rejected a record, the "+
		"share group never receives it again, even after a failover. Redelivery is allowed if the response was lost, or "+
		"from a deposed leader that is cut off.")
}

// claimSingleHolder needs nothing but the leader's memory, and ends with it.
func claimSingleHolder(c *Configuration) Claim {
	if why := shareForgets(c); why != "" {
		return newClaim(ClaimSingleHolder, false, why)
	}
	return newClaim(ClaimSingleHolder, true, "While a member of a share group holds a record's lock and session, the same "+
		"leader delivers the record to no other member. Locks do not survive a leader change.")
}

func claimDeliveryCounts(c *Configuration) Claim {
	if why := shareForgets(c); why != "" {
		return newClaim(ClaimDeliveryCounts, false, why)
	}
	return newClaim(ClaimDeliveryCounts, true, "No record is delivered to a share group more than "+
		"share.delivery.count.limit times. Its delivery count rises after a confirmed release, and by at most one per "+
		"delivery. A deposed leader may have counted a delivery that never arrived.")
}

func claimDeadLetters(c *Configuration) Claim {
	if why := shareForgets(c); why != "" {
		return newClaim(ClaimDeadLetters, false, why)
	}
	if c.NoLettersYet {
		mark.Hit("letters-before-there-were-any")
		return newClaim(ClaimDeadLetters, false, "share.version is below 2 for at least part of the run, and dead-letter "+
			"queues need version 2 (KIP-1191).")
	}
	if mark.If(c.LettersMistimed, "letters-from-another-time") {
		return newClaim(ClaimDeadLetters, false, "A fault sets clocks so far apart that a dead-letter queue may reject the timestamps of its records.")
	}
	return newClaim(ClaimDeadLetters, true, "Every record that is rejected or reaches its delivery limit is in the "+
		"dead-letter queue before the group moves on, possibly twice. No other record is.")
}

func claimNewestKept(c *Configuration) Claim {
	if kept := claimNoLostAcks(c); !kept.Made {
		return newClaim(ClaimNewestKept, false, "Acknowledged records can be lost, including a key's newest one. "+kept.Why)
	}
	retention := ""
	if c.Compaction.DeletedToo {
		retention = " until retention deletes its segment"
	}
	return newClaim(ClaimNewestKept, true, "Compaction removes a record only if its key has a later one. The newest record stays"+retention+", unless it is an expired tombstone.")
}

func claimCompactionLags(c *Configuration) Claim {
	x := &c.Compaction
	not := func(why string) Claim { return newClaim(ClaimCompactionLags, false, why) }
	switch {
	case x.ClocksWrong:
		return not("A fault changes the clocks that measure the age of records and tombstones.")
	case c.UncleanElection:
		return not("Unclean leader election is enabled, so a record's offset and age can change.")
	}
	return newClaim(ClaimCompactionLags, true, fmt.Sprintf("No record is removed within its topic's min.compaction.lag.ms "+
		"(at least %d ms), and no tombstone within a further delete.retention.ms (at least %d ms).", x.MinLagMillis, x.DeleteRetentionMillis))
}

// claimNoResurrection is Kafka's promise about tombstones. A replica that is away
// for longer than they stay may keep a value whose tombstone it never gets.
func claimNoResurrection(c *Configuration) Claim {
	x := &c.Compaction
	not := func(format string, args ...any) Claim {
		return newClaim(ClaimNoResurrectedKeys, false, fmt.Sprintf(format, args...))
	}
	switch {
	case x.ClocksWrong:
		return not("A fault changes the clocks that measure the age of tombstones.")
	case c.UncleanElection:
		return not("Unclean leader election is enabled, so a tombstone can be lost while the values before it survive.")
	case !claimNoLostAcks(c).Made:
		return not("Acknowledged records can be lost, including tombstones.")
	case x.DeleteRetentionMillis <= x.AwayMillis:
		return not("The faults span %d ms, for which a replica may stay out of sync. With delete.retention.ms=%d a tombstone can expire "+
			"meanwhile, and that replica keeps the deleted values.", x.AwayMillis, x.DeleteRetentionMillis)
	case x.DeleteRetentionMillis <= x.PassMillis:
		return not("One cleaner pass can take %d ms, and delete.retention.ms=%d counts from its start.", x.PassMillis, x.DeleteRetentionMillis)
	}
	return newClaim(ClaimNoResurrectedKeys, true, fmt.Sprintf("A consumer that has read a value can see its tombstone for "+
		"delete.retention.ms (at least %d ms) minus one cleaner pass (%d ms), and no replica is offline for more than %d ms.", x.DeleteRetentionMillis, x.PassMillis, x.AwayMillis))
}

// groupsForget says why a group may go back to older commits and generations.
func groupsForget(c *Configuration) (why string) { return forgets(c, &c.Groups, "__consumer_offsets") }

// forgets says why a coordinator may find less in its topic than it had acknowledged.
func forgets(c *Configuration, g *GroupTraits, topic string) (why string) {
	losing := g.Faults.DiskLosingReplicas
	if c.Flush == FlushBeforeAck {
		losing = g.Faults.DisksLost
	}
	switch {
	case g.ReplicationFactor == 0:
		return ""
	case g.UncleanElection:
		return "Unclean leader election is enabled for " + topic
	case losing > 0 && g.MinInsyncReplicas < 2:
		return fmt.Sprintf("The faults can destroy data on %s of %s, and its min.insync.replicas=%d guarantees no second copy", replicas(losing), topic, g.MinInsyncReplicas)
	case losing > 0 && losing >= g.MinInsyncReplicas:
		mark.If(losing > c.Faults.DiskLosingReplicas, "offsets-of-a-single-copy")
		return fmt.Sprintf("The faults can destroy data on %s of %s at once, and its min.insync.replicas=%d guarantees only %d copies", replicas(losing), topic, g.MinInsyncReplicas, g.MinInsyncReplicas)
	case mark.If(losing > 0 && g.Faults.UncleanRestarts >= g.MinInsyncReplicas, "offsets-without-a-clean-replica"):
		return fmt.Sprintf("The faults can crash %s of %s at once, and the last leader, which is then elected again, may have lost data",
			replicas(g.Faults.UncleanRestarts), topic)
	}
	return ""
}

func claimSingleOwner(c *Configuration) Claim {
	if why := groupsForget(c); why != "" {
		return newClaim(ClaimSingleOwner, false, why+", so a group can repeat a generation.")
	}
	return newClaim(ClaimSingleOwner, true, "Each partition has at most one owner per generation or member epoch, provided "+
		"the coordinator loses no state.")
}

func claimNoRewind(c *Configuration) Claim {
	if why := groupsForget(c); why != "" {
		return newClaim(ClaimNoOffsetRewind, false, why+", so a commit can be lost.")
	}
	var allowed string
	for _, consumer := range c.Consumers {
		if consumer.OffsetsReset {
			allowed = " or the scenario's offset reset"
		}
		if consumer.OffsetsExpire {
			allowed += " or expiry after the group became empty"
		}
	}
	return newClaim(ClaimNoOffsetRewind, true, fmt.Sprintf("A committed offset goes back only through a commit%s.", allowed))
}

func replicas(n int) string {
	if n == 1 {
		return "a replica"
	}
	return fmt.Sprintf("%d replicas", n)
}
