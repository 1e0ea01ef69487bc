//go:build jvm

package conformance

import (
	"regexp"
	"slices"
)

// difference is one that is accepted, with its reason. Request, field, and what
// each answers are expressions that match the whole text; an empty one of an
// answer matches any.
type difference struct {
	request, field string
	kafka, ours    string
	reason         string
}

// differences is the whole list of what brokerd answers otherwise than Apache
// Kafka 4.4. A line that no longer occurs fails TestOracle.
var differences = []difference{
	{".*", `(.*\.)?((Acknowledge)?ErrorMessage|StatusMessage)`, `[^<n].*`, `[^<n].*`, "texts are for people: the code is the contract, and the words are our own"},
	{".*", `(.*\.)?(ErrorMessage|StatusMessage)`, `null`, `[^<].*`, "brokerd says why where Kafka gives a code only"},
	{"DescribeConfigs: unknown topic", `Resources\[nowhere\]\.ErrorMessage`, "", "[^<n].*", "brokerd says why where Kafka gives a code only"},
	{"ApiVersions: .*", `ApiKeys(#|\[.*)`, "", "", "another range of versions: descriptions of topologies, client metrics and KRaft's own keys are not served"},
	{"ApiVersions: .*", `(Supported|Finalized)Features.*`, "", "", "features are levels of the broker's own formats"},
	// What brokerd does not have.
	{
		`CreateTopics: (local\.retention\.\w+=\S+|remote\.storage\.enable=false)`,
		`Topics\[config\d+\]\.Configs\[(local\.retention\.\w+|remote\.storage\.enable)\]\.(Source|Value)`, "1", "5|-2",
		"a cluster without tiered storage does not store these configs, because older nodes could not read them",
	},
	{
		`CreateTopics: message\.(format|downconversion).*`,
		`Topics\[config\d+\]\.(Error.*|NumPartitions|ReplicationFactor|TopicID|Configs.*)`, "", "",
		"Kafka 4.0 removed these configs; brokerd ignores them, so that topics of Kafka 3 can be mirrored",
	},
	{
		`CreateTopics: \S+=(TRUE| 5 )`, `Topics\[config\d+\]\.Configs\[.*\]\.Value`, "TRUE| 5 ", "true|5",
		"Kafka repeats a value as it was typed; brokerd gives the value that DescribeConfigs gives on both",
	},
	{"DescribeConfigs: a group", `Resources\[g\]\.Configs(#|\[((consumer|share|streams)\.assignor\.offload\.enable|streams\.(num\.warmup\.replicas|acceptable\.recovery\.lag|task\.offset\.interval\.ms))\])`, "", "", "configs without effect are not listed, and Kafka hides two that have one"},
	{"DescribeConfigs: this broker", `Resources\[1\]\.Configs(#|\[(log\.cleaner\.threads|log\.dirs|no\.such\.config)\])`, "", "", "each broker has its own directory, the cleaner has no threads, and an unknown name is not stored"},
	{"frame: ApiVersions negative", "Outcome", "", "connection closed", "a negative version is no version that a client could have meant"},

	{"DescribeTransactions: .*", `TransactionStates\[\d+\]\.Topics\[ledger\]\.Partitions\[\d\]`, "", "", "Kafka's are in the order of a hash table"},

	{"ConsumerGroupDescribe: .*", `.*\.SubscribedTopics\[\d\]`, "", "", "Kafka's are in the order of a hash table"},
	{"ShareGroup(Heartbeat|Describe): workers: .*", `.*(TopicPartitions\[.*jobs.*\]\.Partitions|SubscribedTopicNames)\[\d\]`, "", "", "Kafka's are in the order of a hash table, and given to members in that order"},

	{"StreamsGroupHeartbeat: .*", `Status\[.*\]\.StatusDetail`, "Internal topics are missing: .*", "Internal topics are missing: .*", "Kafka's are in the order of a hash table"},
	{"StreamsGroupHeartbeat: configured application: .*", `EndpointInformationEpoch|PartitionsByUserEndpoint.*`, "", "", "Kafka forgets what the first heartbeat of a group has changed"},
	{"StreamsGroupDescribe: configured application: joined", `.*\[(words|counts)-of-lines\]\.NumPartitions`, "0", "2", "Kafka tells how many partitions internal topics have when the group has changed since it knows"},

	// Kafka has defaults of its own.
	{"DescribeConfigs: .*", `.*\.ConfigSynonyms(#|\[log\.(roll\.jitter|roll|retention)\.hours\]|\[log\.flush\.scheduler\.interval\.ms\]|\[(leader|follower)\.replication\.throttled\.replicas\])?`, "", "", "whether a default, or one in other units, is shown as a synonym"},

	// Bytes that a program cannot tell apart, or must not depend on.
	{"(DescribeQuorum|FindCoordinator): .*", `(.*\.)?ErrorMessage`, "", "null|[^<].*", "no message is empty there and null here"},
	{"(CreatePartitions|DescribeGroups|DescribeQuorum|ElectLeaders|ShareAcknowledge): .*", `.*ErrorMessage`, "[^<n].*", "null", "Kafka says why where brokerd gives a code only"},
	{"Produce: duplicate of .*", `.*\.LogAppendTime`, "17000000000..", "-1", "Kafka's answer to a duplicate has the batch's largest timestamp as its time of append, though the topic's type is CreateTime"},
	{"Produce: far future", `Topics\[.*log.*\]\.Partitions\[1\]\.ErrorRecords(#|\[.*\](\..*)?)`, "", "", "brokerd names the record that is furthest off, Kafka all that are wrong"},
	{"DescribeQuorum: metadata", `Nodes\[1\]\.Listeners\[CONTROLLER\]\.Port|Topics\[__cluster_metadata\]\.Partitions\[0\]\.(LeaderEpoch|HighWatermark|CurrentVoters\[\]\.(LogEndOffset|LastFetchTimestamp|LastCaughtUpTimestamp)|Observers(#|\[\])?)`, "", "", "raft has terms and indexes of its own"},

	{"ShareAcknowledge: acknowledging: no batches", `Topics(#|\[.*queue.*\])?`, "", "", "a partition without acknowledgements is answered"},
	{"DescribeShareGroupOffsets: sessions: closed", `.*\[queue\]\.Partitions\[1\]\.(StartOffset|Lag)`, "-1", "0", "where a group begins is kept before it is given the first record, so that the next leader begins there, too"},

	// Kafka takes what brokerd refuses.
	{"CreateTopics: colliding", `Topics\[dotted_name\]\.(ErrorCode|NumPartitions|ReplicationFactor|TopicID|Configs(#|\[[a-z0-9.]+\])?)`, "", "", "Kafka compares names with topics that exist, not with each other's in one request"},
	{"CreateTopics: validate only", `Topics\[imagined\]\.TopicID`, "<new id>", "0+", "nothing was created that an id could belong to"},
	{"IncrementalAlterConfigs: broker, unknown", `.*ErrorCode`, "0", "42", "Kafka keeps names for plug-ins that brokerd does not have"},
	{"Produce: (append time from a producer|offsets decrease|trailing bytes|unknown producer not from 0)",
		`Topics\[.*lenient.*\]\.Partitions\[[01]\]\.(ErrorCode|BaseOffset|LogStartOffset|LogAppendTime|ErrorRecords(#|\[\])?)`, "", "",
		"Kafka rewrites the offsets, ignores the bytes, and takes any first sequence (first-sequence in docs/appendix/fidelity.md)"},
	{"Produce: no records", `Outcome|Brokers|ThrottleMillis|Topics(#|\[.*log.*\])`, `no answer in 20s|<absent>`, "|<present>", "Kafka never answers null records; they are an error of their partition here"},
	{"Fetch: isolation level 5", `ErrorCode|Topics(#|\[.*log.*\](\.Partitions\[0\]\.(ErrorCode|HighWatermark|LastStableOffset|LogStartOffset|RecordBatches|AbortedTransactions#?))?)?`, "", "", "read as read_uncommitted"},

	// Kafka's answer to a request of its own making, or an accident.
	{"Produce: ((gzip|zstd) that is none|unknown codec)", `Topics\[.*log.*\]\.Partitions\[1\]\.(ErrorCode|LogStartOffset)`, "-1|0", "2|87|-1|0", "an exception that nobody caught is UNKNOWN_SERVER_ERROR there"},
	{"Fetch: maximum negative", `Topics\[.*log.*\]\.Partitions\[0\]\.(ErrorCode|HighWatermark|LastStableOffset|LogStartOffset|RecordBatches)`, "-1|", "", "an exception that nobody caught is UNKNOWN_SERVER_ERROR there"},
	{"IncrementalAlterConfigs: unknown operation", `Resources\[orders\]\.ErrorCode`, "-1", "42", "an exception that nobody caught is UNKNOWN_SERVER_ERROR there"},
	{"Produce: duplicate of the sixth last", `.*ErrorCode`, "45", "46", "DUPLICATE_SEQUENCE_NUMBER (old-batch in docs/appendix/fidelity.md)"},
	{"Metadata: neither", `ErrorCode|Brokers(#|\[1\])?|ClusterID|ControllerID|AuthorizedOperations|Topics\[\]\.(Topic|ErrorCode)`, "", "", "an exception that nobody caught is UNKNOWN_SERVER_ERROR there"},
	{"ElectLeaders: everything", `Topics(#|\[[^\]]+\])?`, "", "", "Kafka lists topics of which it elected nobody, without partitions"},
	{"Fetch: as a follower that is none", `Topics\[.*log.*\]\.Partitions\[0\]\.CurrentLeader\.Leader(ID|Epoch)`, "", "-1", "the leader is named where it is news (KIP-951)"},
	{"CreateDelegationToken: .*", "HMAC", "[0-9a-f]{128}", "[0-9a-f]{128}", "it is derived from an id that is drawn at random"},
	{"(Renew|Expire)DelegationToken: .*", "ExpiryTimestamp", "0", "-1", "no time is -1, also where Kafka's controller refuses"},
	{"Fetch: session: a new one", "SessionID", `[1-9]\d*`, `[1-9]\d*`, "a session's id is drawn at random"},
	{"Fetch: (partition's maximum in the middle of a batch|two partitions with a maximum for one)", `Topics\[.*log.*\]\.Partitions\[[01]\]\.RecordBatches`, "0+.*", "0+.*", "Kafka sends the beginning of a batch that does not fit, which clients throw away"},
	{"Fetch: session: of nothing", "SessionID", "", "0", "a session of nothing is none"},
	{"Fetch: session: (an unknown topic more|what is wrong stays wrong)", `Topics(#|\[.*once.*\](\.Partitions(#|\[[07]\]))?)`, "", "", "the order in which a session lists what is wrong"},
	{"OffsetDelete: nothing", `Topics(#|\[once\])?`, "", "", "a topic without partitions is answered"},
}

// tieringDifferences occur only in TestOracleOfTiering. None depends on tiered storage.
var tieringDifferences = []difference{
	{`Fetch: .*: committed \d+`, `.*\.AbortedTransactions`, present, absent, nullWithError},
	{`Fetch: .*: committed \d+`, `.*\.AbortedTransactions#`, absent, present, nullWithError},
	{
		"ListOffsets: reads: deleted before -1: (un)?committed -3", `.*\.(LeaderEpoch|Offset|Timestamp)`, "", "-1",
		"Kafka returns a deleted record (largest-timestamp in docs/appendix/fidelity.md)",
	},
}

const nullWithError = "beside an error, the list of aborted transactions is null in Kafka and empty here; its elements are still compared"

var allDifferences = slices.Concat(differences, tieringDifferences)

type compiled struct{ request, field, kafka, ours *regexp.Regexp }

var expressions = func() []compiled {
	list := make([]compiled, len(allDifferences))
	whole := func(text string) *regexp.Regexp {
		if text == "" {
			text = ".*"
		}
		return regexp.MustCompile(`(?s)\A(?:` + text + `)\z`)
	}
	for i, d := range allDifferences {
		list[i] = compiled{whole(d.request), whole(d.field), whole(d.kafka), whole(d.ours)}
	}
	return list
}()

// accepted is the line of the table that an observation is in.
func accepted(request string, f observation) *difference {
	for i, e := range expressions {
		if e.request.MatchString(request) && e.field.MatchString(f.field) && e.kafka.MatchString(f.kafka) && e.ours.MatchString(f.ours) {
			return &allDifferences[i]
		}
	}
	return nil
}
