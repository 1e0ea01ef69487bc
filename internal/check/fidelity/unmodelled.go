package fidelity

// notModelled are the differences that remain in both behaviors and that a scenario can meet.
var notModelled = []Difference{
	{
		ID: "quorum-protocol", Evidence: Read, Scope: &controllerFaults, Reverses: &narrowElections,
		Title: "KRaft's own elections",
		Kafka: "Controllers replicate metadata with KRaft, so their elections take somewhat different times. A broker sends " +
			"forwarded requests and changes of an ISR to the former leader until that connection fails, which after a power loss can take 10 s.",
		Ours: "They use etcd/raft with KRaft's timeouts. In a scenario, an idle leader writes to its log only if a controller's disk " +
			"is slow or has a fault. All requests of a broker go to the new leader as soon as that broker knows it.",
	},
	{
		ID: "empty-voter", Evidence: Read, Scope: &emptyVoterAndFaults, Reverses: &anyElection,
		Title: "the votes of a controller with an empty disk",
		Kafka: "In a static quorum, a controller with an empty disk votes at once. It can elect a controller that lacks committed metadata.",
		Ours:  "It votes only after it has copied the log.",
	},
	{
		ID: "forgotten-registration", Evidence: Read, Scope: &controllerDataLoss,
		Title: "brokers that the controllers have forgotten",
		Kafka: "A broker whose registration the controllers have lost stays fenced until it is restarted.",
		Ours:  "The broker registers again.",
	},
	holeAfterRoll,
	fullIndexInFetch,
	logInTwoDirectories,
	sessionsBeforeRegistration,
	{
		ID: "idle-close", Evidence: Read, Scope: &brokersCloseFirst,
		Title: "brokers that close idle connections",
		Kafka: "A broker closes a connection after its `connections.max.idle.ms`, so the client connects again before a NAT drops it.",
		Ours:  "`brokerd` does that too, but a simulated broker keeps the connection.",
	},
	{
		ID: "broker-connections", Evidence: Read, Scope: &addressFaults, Reverses: &narrowStalls,
		Title: "the brokers' own DNS lookups",
		Kafka: "Each connection between nodes finds out by its own timeout that the peer has moved, and a DNS lookup blocks the broker thread that makes it.",
		Ours:  "One timeout closes all idle connections to that node, and a lookup blocks nothing in a broker.",
	},
	{
		ID: "reassignment-by-election", Evidence: Read, Scope: &reassignmentFaults,
		Title: "a reassignment that loses its whole ISR",
		Kafka: "If a partition loses its whole ISR during a reassignment, electing the target replica does not complete the reassignment until another replica returns.",
		Ours:  "The election completes the reassignment.",
	},
	{
		ID: "offset-lookup-after-election", Evidence: Read, Scope: &timeLookups, Reverses: &narrowReadStalls,
		Title: "refused lookups of offsets by time",
		Kafka: "A new leader may refuse to look up an offset by time until its high watermark has reached its epoch.",
		Ours:  "The leader responds from the records below the high watermark.",
	},
	{
		ID: "reconnect-clock", Evidence: Measured, Scope: &clockSetBackAndFaults, Reverses: &anyLostConnection,
		Title: "reconnections that wait for a clock",
		Kafka: "A node measures the pause before a reconnection with its wall clock. After that clock is set back, the node cannot " +
			"open an earlier connection again until the clock has caught up. A broker then misses its heartbeats, and is fenced.",
		Ours: "A node measures that pause in monotonic time.",
	},
	{
		ID: "truncated-segment", Evidence: Measured, Scope: &truncatedSegments, Reverses: &anyShortSegment,
		Title: "fetches that fail at a truncated file",
		Kafka: "If a segment's file is cut under a running broker, each fetch that includes the segment fails as a whole. " +
			"So the broker's other partitions in that fetch cannot be read either.",
		Ours: "The damage affects only its own partition.",
	},
	{
		ID: "index-syncs", Evidence: Measured, Scope: &busySyncedLogs, Reverses: &anyBusyLog,
		Title: "the syncs of a log's indexes",
		Kafka: "With `flush.messages=1`, each append also syncs the log's indexes. In Kafka 4.4 that makes at least five syncs in a row.",
		Ours:  "An append syncs only the segment, so a partition takes several times as many batches a second.",
	},
	{
		ID: "unsynced-time-index", Evidence: Measured, Scope: &rollsBeforePowerLoss, Reverses: &anyUnsyncedIndex,
		Title: "segments that retention deletes after a power loss",
		Kafka: "With `flush.messages=1`, the time index of a segment that has just rolled may not be synced. After a power loss, " +
			"Kafka 4.4 can then take the segment's newest timestamp for 0, and retention deletes its records. " +
			"If Kafka uploads that index to the object store, no consumer can read the segment from there.",
		Ours: "The segment keeps its timestamp.",
	},
	{
		ID: "assignment-clock", Evidence: Read, Scope: &clockFaultsInModernGroups, Reverses: &narrowReadStalls,
		Title: "assignments that wait for a clock",
		Kafka: "After the coordinator's clock is set back, a consumer or share group gets no new assignment until the clock has caught up.",
		Ours:  "An assignment from the future counts as old enough.",
	},
	{
		ID: "group-migration", Evidence: Read, Scope: &mixedGroups,
		Title: "double owners in a migrating group",
		Kafka: "While a group migrates between the classic and consumer protocols, two members can own one partition: after two rebalances in a row, or when a removed member rejoins with partitions.",
		Ours:  "The coordinator remembers the earlier assignment, and refuses the removed member.",
	},
	{
		ID: "migration-before-first-rebalance", Evidence: Measured, Scope: &mixedGroupsAtOnce, Reverses: &anyEarlyMigration,
		Title: "members that join a classic group before it has formed",
		Kafka: "If a member with the consumer protocol joins a classic group before the end of that group's first rebalance, " +
			"Kafka 4.4 responds with UNKNOWN_SERVER_ERROR, and the Java consumer fails.",
		Ours: "The member joins.",
	},
	{
		ID: "fetch-above-quota", Evidence: Read, Scope: &consumerQuotas, Reverses: &hugeBatches,
		Title: "batches above a fetch quota",
		Kafka: "A consumer whose next batch is larger than its quota for all quota windows never gets that batch.",
		Ours:  "The consumer gets the batch and is throttled afterwards.",
	},
	{
		ID: "share-state-retries", Evidence: Read, Scope: &shareGroupFaults, Reverses: &narrowReadStalls,
		Title: "slow retries to the share coordinator",
		Kafka: "A leader that cannot reach the share coordinator first retries after 2 s, and the partition's share group stalls meanwhile.",
		Ours:  "The leader first retries after 100 ms.",
	},
	{
		ID: "share-start-offset", Evidence: Compared, Scope: &shareGroupsFromLatest,
		Title: "a share group's lost start offset",
		Kafka: "A share group's start offset is stored with its first acknowledgement. If the leader fails before that, a group that starts at the latest record misses records.",
		Ours:  "The start offset is stored before the first delivery.",
	},
	{
		ID: "share-after-loss", Evidence: Read, Scope: &shareGroupDataLoss, Reverses: &lostRecords,
		Title: "a share group's stall after a loss",
		Kafka: "After records are lost, a share group stalls until the log is as long as before. After its state is lost, it stalls until an operator resets its offsets.",
		Ours:  "The group starts again from the records that are there.",
	},
	{
		ID: "share-state-retention", Evidence: Read, Scope: &shareGroupRetention,
		Title: "the retention of share state",
		Kafka: "`log.retention.bytes` also applies to `__share_group_state` and can delete state that is needed.",
		Ours:  "Only the share coordinator deletes from that topic.",
	},
	{
		ID: "share-by-duration", Evidence: Read, Scope: &shareGroupsByDuration,
		Title: "a failed reset of a share group",
		Kafka: "`share.auto.offset.reset=by_duration:...` is an error if no record is that young.",
		Ours:  "The group starts with the next record.",
	},
	{
		ID: "dead-letter-retries", Evidence: Read, Scope: &deadLetterQueues,
		Title: "dropped dead-letter records",
		Kafka: "The broker gives up on a dead-letter record after five attempts in 15 s, and also writes dead-letter records for transaction markers.",
		Ours:  "The record waits until the queue can be reached, and markers get none.",
	},
}

// outsideScenarios are deliberate differences of brokerd that no scenario can meet.
var outsideScenarios = []Difference{
	{
		ID: "streams-groups", Evidence: Read, Scope: &noScenario,
		Kafka: "A member of a streams group that misses the response with its tasks has none until the next rebalance. A plugin can store descriptions of topologies (KIP-1331).",
		Ours:  "The coordinator sends the tasks again. There is no such plugin.",
	},
	{
		ID: "quota-details", Evidence: Read, Scope: &noScenario,
		Kafka: "A connection quota can name a host. `request_percentage` counts all time of network and I/O threads.",
		Ours:  "A quota names an IP address. `request_percentage` counts the step that receives a request.",
	},
	{
		ID: "new-clients", Title: "the requests of new clients, and the clients' own files, memory and threads",
		Evidence: Read, Scope: &clientMakers,
		Kafka: "A new consumer may join a group, and a new transactional id fills its coordinator. " +
			"A leak can exhaust the application's open files, memory or threads long before a broker's.",
		Ours: "New clients take only the brokers' processor time, connections, producer ids and fetch sessions.",
	},
	{
		ID: "client-start", Title: "the start of a client for each record", Evidence: Read, Scope: &timedNewClients, Reverses: &slowClientStart,
		Kafka: "A new producer connects, and requests metadata and a producer id, before it sends its one record.",
		Ours:  "The entry's long-lived producers send the records, in batches.",
	},
	{
		ID: "thread-of-a-connection", Evidence: Read, Scope: &noScenario,
		Kafka: "With `flush.messages=1`, an I/O thread syncs each append of a request by itself, and handles nothing else meanwhile.",
		Ours:  "A sync occupies no thread; see [the limits of the model](../reference/machine-model.md#limits-of-the-model).",
	},
	{
		ID: "compaction-headers", Evidence: Read, Scope: &noScenario,
		Kafka: "Compaction removes a batch without records unless it is a producer's last.",
		Ours:  "It also keeps the header of an epoch's first batch and of a segment's last. Consumers see no difference.",
	},
	{
		ID: "largest-timestamp", Evidence: Read, Scope: &noScenario,
		Kafka: "ListOffsets for the largest timestamp can return the offset of a deleted record.",
		Ours:  "It returns a record that exists.",
	},
	{
		ID: "missing-features", Evidence: Compared, Scope: &noScenario,
		Kafka: "Kafka has plugins, client metrics and KRaft's own APIs, and lists their properties.",
		Ours:  "brokerd has none of them, and lists other properties, synonyms and feature levels.",
	},
	{
		ID: "malformed-requests", Evidence: Compared, Scope: &noScenario,
		Kafka: "Kafka accepts some malformed batches and colliding topic names in one request, responds to other malformed requests with UNKNOWN_SERVER_ERROR, and never responds to a Produce with null records.",
		Ours:  "brokerd responds with a specific error, and reads an unknown isolation level as read_uncommitted.",
	},
	{
		ID: "response-details", Evidence: Compared, Scope: &noScenario,
		Kafka: "Responses have Kafka's error texts, list entries in hash order, and may end a fetch with part of a batch.",
		Ours:  "Texts, order, empty entries and values that no client acts on differ. The conformance suite lists each field.",
	},
}
