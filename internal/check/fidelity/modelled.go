package fidelity

// The rows that explain a broken guarantee; see log.Hazard.
const (
	ProducerSnapshot = "producer-snapshot"
	FirstSequence    = "first-sequence"
	OldBatch         = "old-batch"
	// ExpiredPredecessor is a rule of the Java producer, in both behaviors.
	ExpiredPredecessor = "expired-predecessor"
	// LostPredecessor is a rule of the Java producer, in both behaviors.
	LostPredecessor = "lost-predecessor"
	// LateEndTxn is a rule of the protocol below transaction.version 2, in both behaviors.
	LateEndTxn = "late-end-txn"
)

// brokerRules are the differences of brokers, controllers and their machines that the
// apache-kafka behavior models.
var brokerRules = []Difference{
	{
		ID: "flush-ms", Evidence: Measured,
		Kafka: "The broker checks `flush.ms` 30 s after it starts and then every `log.flush.scheduler.interval.ms`, which by default is never.",
		Ours:  "Each log has a timer for `flush.ms`.",
	},
	{
		ID: "sync-per-append", Evidence: Measured,
		Kafka: "With `flush.messages=1`, a leader syncs each producer's batch by itself, so the time of a sync limits a partition's batches.",
		Ours:  "One sync covers all appends that have waited for it.",
	},
	{
		ID: ProducerSnapshot, Evidence: Measured,
		Kafka: "A producer snapshot keeps only the last batch of each producer. A leader that has restarted rejects the retry of an earlier batch, and the producer writes it again in a new epoch.",
		Ours:  "A snapshot keeps five batches.",
	},
	{
		ID: "offline-follower", Evidence: Measured,
		Kafka: "When a follower's log directory fails, the high watermark still waits for it, for `replica.lag.time.max.ms`.",
		Ours:  "The high watermark goes on once the follower has left the ISR.",
	},
	{
		ID: "late-remote-read", Evidence: Read,
		Kafka: "A read from the object store that outlasts `remote.fetch.max.wait.ms` is discarded, so a slow store serves nothing.",
		Ours:  "The next fetch gets the result.",
	},
	{
		ID: "restore-blocks-fetcher", Evidence: Read,
		Kafka: "While a follower reads its state from the object store, the other partitions of its fetcher wait.",
		Ours:  "The other partitions go on.",
	},
	{
		ID: "internal-topic-changes", Evidence: Read,
		Kafka: "An admin request can delete an internal topic, add partitions to it, or give it a retention that deletes its records.",
		Ours:  "The controller refuses such a request with POLICY_VIOLATION.",
	},
	{
		ID: "duplicate-registration", Evidence: Measured,
		Kafka: "The controller refuses a new process with DUPLICATE_BROKER_REGISTRATION until the old session expires, even after a clean shutdown.",
		Ours:  "The controller admits it once the old process leads nothing.",
	},
	{
		ID: "start-order", Evidence: Measured,
		Kafka: "A process takes seconds to start. It then registers, catches up with the metadata, recovers its logs (`num.recovery.threads.per.data.dir` at a time) and requests unfencing, in that order.",
		Ours:  "A process starts at once and recovers eight logs at a time before it registers.",
	},
	{
		ID: "session-check", Evidence: Measured,
		Kafka: "The controller checks sessions every eighth of `broker.session.timeout.ms`. With the defaults it fences a dead broker after 7 to 10.1 s.",
		Ours:  "The controller fences a broker at the moment its session ends.",
	},
	{
		ID: "metadata-propagation", Evidence: Measured,
		Kafka: "Brokers apply metadata at different times; the simulation assumes a delay of 2 to 50 ms. A follower that is ahead of its new leader gets an error and waits `replica.fetch.backoff.ms`.",
		Ours:  "A broker applies metadata when it arrives.",
	},
	{
		ID: "socket-buffers", Evidence: Measured,
		Kafka: "A replication connection carries one socket buffer in each round trip (`replica.socket.receive.buffer.bytes`, `socket.send.buffer.bytes`), and a follower has `num.replica.fetchers` connections to each leader.",
		Ours:  "The operating system grows the buffers. `num.replica.fetchers` applies.",
	},
	{
		ID: FirstSequence, Evidence: Compared,
		Kafka: "A leader accepts any first sequence from an idempotent producer that it does not know, so a failover can reorder the producer's first batches.",
		Ours:  "A producer that has never written to the log must begin at sequence 0.",
	},
	{
		ID: OldBatch, Evidence: Compared,
		Kafka: "A leader rejects the retry of a batch older than the producer's last five with OUT_OF_ORDER_SEQUENCE_NUMBER, and the producer writes it again in a new epoch.",
		Ours:  "The leader responds with DUPLICATE_SEQUENCE_NUMBER, which the producer takes for success.",
	},
	{
		ID: "lifecycle-retries", Evidence: Read,
		Kafka: "A broker retries a failed registration or heartbeat after `broker.heartbeat.interval.ms`. It exits if it has not registered after `initial.broker.registration.timeout.ms`, and waits 5 minutes for a controller to let it shut down.",
		Ours:  "A broker retries after 100 ms, never gives up registering, and waits one session to shut down.",
	},
	{
		ID: "follower-timeout", Evidence: Measured,
		Kafka: "A follower waits `request.timeout.ms` for a Fetch response. `replica.socket.timeout.ms` limits only its wait for a connection.",
		Ours:  "A follower waits `replica.socket.timeout.ms` for both.",
	},
	{
		ID: "shutdown-order", Evidence: Measured,
		Kafka: "A broker that shuts down closes its connections before its logs. A record that it has just appended gets no response, " +
			"so a producer without idempotence duplicates that record.",
		Ours: "The broker responds until its logs are closed.",
	},
	{
		ID: "controller-pause", Evidence: Read,
		Kafka: "A pause of the active controller counts against the brokers' sessions.",
		Ours:  "The controller extends the sessions by its own pause.",
	},
	{
		ID: "one-request-at-a-time", Evidence: Read,
		Kafka: "A broker begins a request only when it has responded to the one before on that connection. With `acks=all` a producer gets one request for each round of replication.",
		Ours:  "Produce requests of one connection run at the same time.",
	},
	{
		ID: "timer-phases", Evidence: Read,
		Kafka: "Periodic tasks (heartbeats, ISR checks, preferred elections, retention, transaction timeouts, checkpoints) run at a fixed rate from the start of the process. The seed decides their phase in the nodes that run when the scenario begins.",
		Ours:  "A task first runs one period after the node boots or has work for it.",
	},
	{
		ID: "page-cache", Evidence: Read,
		Kafka: "The page cache and the limit of dirty pages are the machine's. A scenario sets them under `cluster.disks`.",
	},
	{
		ID: "cold-reads", Evidence: Read,
		Kafka: "A fetch that misses the page cache blocks one of the `num.network.threads`, and with it the other connections of that thread.",
		Ours:  "Only that fetch waits for the disk.",
	},
}

// clientRules are those of the Java clients, which the simulated clients follow in both behaviors.
var clientRules = []Difference{
	{
		ID: "acks-0-blocks", Evidence: Measured,
		Kafka: "With `acks=0` a stalled broker fills the socket and then `buffer.memory`, and `send` throws after `max.block.ms`.",
	},
	{
		ID: "record-above-buffer", Evidence: Measured,
		Kafka: "Every send fails if a record or `batch.size` exceeds `buffer.memory`. simrun refuses such a scenario.",
	},
	{
		ID: "calls-that-throw", Evidence: Read,
		Kafka: "`commitSync` throws when it fails or times out. `initTransactions` and `commitTransaction` throw after `max.block.ms`.",
	},
	{
		ID: "not-enough-replicas", Evidence: Measured,
		Kafka: "Below `min.insync.replicas` the application sees NotEnoughReplicasException as well as timeouts.",
	},
	{
		ID: ExpiredPredecessor, Evidence: Read,
		Kafka: "When a batch exceeds `delivery.timeout.ms`, an idempotent producer can send the batches behind it again " +
			"in a new epoch. An earlier attempt that was delayed in the network can then be stored as well.",
	},
	{
		ID: LostPredecessor, Evidence: Read,
		Kafka: "A leader that has lost acknowledged batches rejects the producer's next batch, and the producer sends that batch again " +
			"in a new epoch (KIP-360). If a replica that has kept the first copy then becomes the leader, it stores both copies.",
	},
	{
		ID: LateEndTxn, Evidence: Read,
		Kafka: "Below `transaction.version` 2, a producer keeps its epoch from one transaction to the next. An EndTxn that was delayed in the network " +
			"and repeated can then end the next transaction (KIP-890).",
	},
	{
		ID: "stale-metadata-stall", Evidence: Measured,
		Kafka: "If a committed offset has a newer leader epoch than its metadata, a consumer requests metadata once. If that response is stale too, " +
			"it does not read the partition until its next refresh, at the latest after `metadata.max.age.ms`.",
	},
	{
		ID: "metadata-connection", Evidence: Read,
		Kafka: "A client requests metadata on a connection that has room for a request. A rebootstrap closes all connections.",
	},
	{
		ID: "dns-lookup", Evidence: Read,
		Kafka: "A DNS lookup blocks the client's only network thread, and the JVM caches the result.",
	},
	{
		ID: "client-properties", Evidence: Measured,
		Kafka: "Clients accept `auto.offset.reset=by_duration:...`, `partitioner.availability.timeout.ms` and `client.dns.lookup`, and the values of some properties in upper or lower case.",
	},
}
