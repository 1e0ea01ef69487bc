package client

import (
	"math/rand/v2"
	"time"

	"github.com/windtunnel/windtunnel/sim/client/clientconfig"
)

// Rules is what a client library decides for itself, where the protocol and the properties leave it a choice. The rest of
// the package is what all libraries have in common. To model another library or release, copy JavaRules and replace the
// rules in which it differs; its defaults belong in clientconfig.
type Rules struct {
	connection connectionRules
	metadata   metadataRules
	producer   producerRules
	consumer   consumerRules
}

// delayRule is a time that can grow with the failures in a row before the present one.
type delayRule func(c *clientconfig.Common, failures int32, rng *rand.Rand) time.Duration

type connectionRules struct {
	connectTimeout   delayRule
	reconnectBackoff delayRule
	// retryBackoff is the wait before a failed request is sent again.
	retryBackoff delayRule
	// responseTimeout is how long the client waits for the response to a request that the broker may hold for a time.
	responseTimeout func(c *clientconfig.Common, key int16, held time.Duration) time.Duration
	// timeOut must end at least the requests of a connection that have exceeded that time.
	timeOut func(n *network, p *peer)
}

type metadataRules struct {
	// refreshOn is what makes the client request metadata before its periodic refresh.
	refreshOn refreshTrigger
	// refreshPeriod is the time from a response to the periodic refresh.
	refreshPeriod func(c *clientconfig.Common, rng *rand.Rand) time.Duration
	// refreshBackoff is the least time between two requests. Failures are the requests that brought nothing new.
	refreshBackoff delayRule
	// followsLeaderHints: the client takes the new leader from a Produce or Fetch response (KIP-951).
	followsLeaderHints bool
}

// refreshTrigger is a set of events that cast doubt on a client's metadata.
type refreshTrigger uint8

const (
	onDisconnect    refreshTrigger = 1 << iota // a connection failed or was closed
	onTimeout                                  // a dial or a request timed out
	onLeaderError                              // a request to a leader failed with an error such as NOT_LEADER_OR_FOLLOWER
	onMissingLeader                            // a partition has no known leader
	onStaleResponse                            // metadata had an older leader epoch than the client has seen
)

type producerRules struct {
	// partitionOfKey is the partition among count that a key belongs to.
	partitionOfKey func(key []byte, count int32) int32
	// leavesPartition reports whether the next record without a key gets a partition from drawPartition, and not that of the
	// record before it.
	leavesPartition func(p *Producer, s *sticky) bool
	drawPartition   func(p *Producer, t *producerTopic) int32
	// bufferFull reports whether send must wait before it begins a batch that needs so many bytes.
	bufferFull func(p *Producer, bytes int64) bool

	// muted reports whether a partition must wait for its batches in flight, to whichever leader they went.
	muted func(p *Producer, q *partitionQueue) bool
	// retriable reports whether a batch is sent again after an error, while it has time and retries left.
	retriable func(code int16) bool
	// retriesIdempotent decides that instead for a batch with a sequence, and may request a new epoch.
	retriesIdempotent func(p *Producer, q *partitionQueue, b *batch, code int16, logStart int64) bool
	// requeueAt is the place in its partition's queue of a batch that is to be sent again.
	requeueAt func(q *partitionQueue, b *batch) int
	// dialFailed decides what becomes of the batches that wait for a broker to which no connection could be made.
	dialFailed func(p *Producer, broker int32)
	// expiresInFlight: a batch fails at its delivery timeout even while its request awaits a response.
	expiresInFlight bool
}

type consumerRules struct {
	// offsetToCommit is what a commit says of a partition with a valid position.
	offsetToCommit func(c *Consumer, p *readPartition) (offset int64, leaderEpoch int32)
	// commitsInBackground: automatic commits go on while the application does not poll.
	commitsInBackground bool
	// heartbeatsInBackground: so do the heartbeats of a classic group's member.
	heartbeatsInBackground bool
	// leavesWhenPollIsLate: a member leaves its group after max.poll.interval.ms without a poll (KIP-62).
	leavesWhenPollIsLate bool
	// validatesPositions: a new leader is asked whether its log still has the position (KIP-320).
	validatesPositions bool
	// fetchErrorBackoff is how long a partition rests after its leader has refused a fetch.
	fetchErrorBackoff time.Duration
}
