package invariant

// rule names an invariant.
type rule uint8

// The invariants. Their texts stand where they are checked.
const (
	ruleOneLeader rule = iota
	ruleRegistration
	ruleEpochsRise
	ruleCleanElection
	ruleReassignment
	ruleReplicaEpochs
	ruleOffsetOrder
	ruleHighWatermarkFalls
	ruleStableFalls
	ruleLeaderEndFalls
	ruleEpochRecorded
	ruleBelowISREnds
	ruleUnderMinISR
	ruleStable
	ruleLeaderHolds
	ruleMemberHolds
	ruleOneContent
	ruleEpochCaches
	ruleSameContents
	ruleSequences
	ruleOwnLog
	ruleStaysOffline
	ruleOfflineLeader
	ruleSurvives
	ruleProducers
	ruleSealedOnly
	ruleForgottenFiles
	ruleAckCommitted
	ruleAckReplicated
	ruleAckDue
	ruleGroupOffset
	ruleOneController
	ruleOneVoterAtATime
	ruleTermRises
	ruleSameImage
	ruleCommittedMetadata
	ruleRetained
	ruleRemoteContents
	ruleForgottenObjects
	ruleCatalogKept
	ruleCount
)

var ruleNames = [ruleCount]string{
	ruleOneLeader:          "one leader per leader epoch",
	ruleRegistration:       "partition registration is well formed",
	ruleEpochsRise:         "epochs in the metadata rise",
	ruleCleanElection:      "leaders are elected from the ISR or the eligible replicas",
	ruleReassignment:       "a reassignment completes only when its new replicas are in sync, and fences the replicas that leave",
	ruleReplicaEpochs:      "a replica's epochs rise",
	ruleOffsetOrder:        "log start <= high watermark <= log end",
	ruleHighWatermarkFalls: "the high watermark never falls within a leader's term",
	ruleStableFalls:        "log start and last stable offset never fall within a leader's term",
	ruleLeaderEndFalls:     "a leader's log is never truncated",
	ruleEpochRecorded:      "a leader has recorded its epoch before it is used",
	ruleBelowISREnds:       "the high watermark is below every in-sync replica's log end",
	ruleUnderMinISR:        "the high watermark does not advance below min.insync.replicas",
	ruleStable:             "committed records are on stable storage",
	ruleLeaderHolds:        "an elected leader holds the committed prefix",
	ruleMemberHolds:        "an in-sync replica holds the committed prefix",
	ruleOneContent:         "one content per offset and leader epoch",
	ruleEpochCaches:        "replicas agree on leader epochs below the high watermark",
	ruleSameContents:       "replicas are identical below the high watermark",
	ruleSequences:          "producers' epochs and sequences are contiguous in the log",
	ruleOwnLog:             "a recreated topic does not reuse the old topic's log",
	ruleStaysOffline:       "a replica in a failed log directory stays offline until its broker restarts",
	ruleOfflineLeader:      "no replica in an offline log directory leads",
	ruleSurvives:           "a restart loses nothing that was written, a power loss nothing that was synced",
	ruleProducers:          "replicas with the same records have the same producer state",
	ruleSealedOnly:         "compaction touches only sealed segments below the high watermark",
	ruleForgottenFiles:     "every file on a broker's disk belongs to one of its logs",
	ruleAckCommitted:       "records acknowledged with acks=all are committed",
	ruleAckReplicated:      "acknowledged records are on enough replicas",
	ruleAckDue:             "a produce request gets its response as soon as it has succeeded or failed",
	ruleGroupOffset:        "a committed group offset is below the committed end",
	ruleOneController:      "one controller leader per term",
	ruleOneVoterAtATime:    "the voters change one at a time",
	ruleTermRises:          "a controller's term and log never go back",
	ruleSameImage:          "equal metadata offset, equal image",
	ruleCommittedMetadata:  "brokers apply only committed metadata",
	ruleRetained:           "every retained offset is on the leader's disk or in the object store",
	ruleRemoteContents:     "a remote segment holds the batches that were committed",
	ruleForgottenObjects:   "every object in the store is listed in __remote_log_metadata",
	ruleCatalogKept:        CatalogKept,
}

// CatalogKept names the invariant that breaks when faults have destroyed the list of a partition's remote segments.
// Apache Kafka loses those segments too.
const CatalogKept = "__remote_log_metadata keeps the list of the remote segments"

func (r rule) String() string { return ruleNames[r] }
