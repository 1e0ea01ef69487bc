# The values that advice may give each whole-number property. A property that is missing here can only return to its default.
# Each range lies within what the product accepts. A bound that its source does not state is our own, more cautious choice.
# The configuration reference is that of Apache Kafka 4.4.
# An entry without "most" follows the load. "low" and "high" say what such a value does: the weakness, or the cost of a cure.

- names: [request.timeout.ms]
  client: true
  least: 5000
  most: 120000
  low: A broker that is slow for {value} causes timeouts and retries
  high: The client waits up to {value} for a broker that does not respond
  source: "Apache Kafka's configuration reference: default 30000, at least 0. It advises producers to stay above replica.lag.time.max.ms,
    but does not enforce that."

- names: [produce.timeout.ms]
  client: true
  least: 5000
  most: 60000
  low: A write fails if the followers take {value}
  high: The leader waits up to {value} for its followers
  source: "The defaults of sarama and franz-go (10 s), and of librdkafka (30 s, and 5 s in early versions)."

- names: [socket.connection.setup.timeout.ms, socket.connection.setup.timeout.max.ms]
  client: true
  least: 3000
  most: 30000
  low: The client gives up a connection that takes {value} to open
  high: The client waits up to {value} for a connection to a dead broker
  source: "Apache Kafka's configuration reference: defaults 10000 and 30000. The manual of kafkajs shows 3000."

- names: [metadata.max.age.ms]
  client: true
  least: 10000
  most: 600000
  low: Each client requests metadata every {value}
  high: The client refreshes its metadata only every {value}
  source: "Apache Kafka's configuration reference: default 300000. sarama's default is 10 min."

- names: [metadata.min.age.ms]
  client: true
  library: franz-go
  least: 1000
  most: 10000
  low: After errors each client requests metadata every {value}
  high: After an error the client waits up to {value} before it requests metadata
  source: "franz-go's MetadataMinAge: default 5 s."

- names: [metadata.min.age.ms]
  client: true
  least: 100
  most: 2000
  low: After errors the client requests metadata every {value}, which soon uses up its retries
  high: After an error the client waits {value} before it requests metadata again
  source: "sarama's Metadata.Retry.Backoff: default 250 ms."

- names: [metadata.retries]
  client: true
  least: 3
  most: 100
  low: The client gives up after {value} requests for metadata
  high: A send waits for up to {value} requests for metadata
  source: "sarama's Metadata.Retry.Max: default 3."

- names: [connections.max.idle.ms]
  client: true
  least: 10000
  most: 540000
  low: The client reconnects after {value} without traffic
  high: The client keeps an idle connection for {value}
  source: "Apache Kafka's configuration reference: default 540000. franz-go's default is 30 s."

- names: [metadata.recovery.rebootstrap.trigger.ms]
  client: true
  least: 30000
  most: 300000
  low: A client without metadata for {value} drops its connections and bootstraps again
  high: The client bootstraps again only after {value} without metadata
  source: "Apache Kafka's configuration reference: default 300000."

- names: [retry.backoff.ms, fetch.error.backoff.ms]
  client: true
  least: 100
  most: 2000
  low: The client retries after only {value}
  high: The client waits {value} before each retry
  source: "The defaults of Java (100 ms), librdkafka (500 ms for fetches) and sarama (2 s for fetches)."

- names: [reconnect.backoff.ms]
  client: true
  least: 50
  most: 1000
  low: The client reconnects after only {value}
  high: The client waits {value} before it reconnects
  source: "Apache Kafka's configuration reference: default 50."

- names: [retry.backoff.max.ms, reconnect.backoff.max.ms]
  client: true
  least: 1000
  most: 30000
  low: A struggling broker gets a new attempt from each client every {value}
  high: The client waits up to {value} between two attempts
  source: "Apache Kafka's configuration reference: default 1000. The default of kafkajs is 30000."

- names: [delivery.timeout.ms]
  client: true
  least: 30000
  most: 900000
  low: The producer gives up a record after {value}
  high: The application learns of a failed send only after {value}
  source: "Apache Kafka's configuration reference: default 120000, at least request.timeout.ms plus linger.ms. librdkafka's default is
    300000."

- names: [max.block.ms]
  client: true
  least: 1000
  most: 300000
  low: A send fails once it has waited {value} for buffer space or metadata
  high: A send can block the application for {value}
  source: "Apache Kafka's configuration reference: default 60000."

- names: [retries]
  client: true
  library: kafkajs
  least: 5
  most: 15
  low: The producer gives up a record after {value} retries
  high: The application learns later that a send has failed, and kafkajs does not limit the records that wait
  source: "The manual of kafkajs: default 5, and each wait doubles up to 30 s."

- names: [retries]
  client: true
  library: sarama
  least: 10
  most: 1000
  low: The producer gives up a record after {value} retries
  high: The application learns later that a send has failed
  source: "sarama's Producer.Retry.Max: default 3, 100 ms apart. 1000 retries last about as long as Java's delivery.timeout.ms."

- names: [retries]
  client: true
  least: 2147483647
  most: 2147483647
  low: The producer gives up a record after {value} retries
  high: The application learns later that a send has failed
  source: "Apache Kafka's configuration reference: leave the default, and bound a send with delivery.timeout.ms."

- names: [buffer.memory]
  client: true
  least: 33554432
  most: 1073741824
  low: The producer can buffer only {value}
  high: Each producer can take {value} of memory
  source: "Apache Kafka's configuration reference: default 32 MiB. librdkafka's default is 1 GiB."

- names: [buffer.records]
  client: true
  least: 10000
  most: 1000000
  low: The producer can buffer only {value} records
  high: Each producer can keep {value} records in memory
  source: "librdkafka's queue.buffering.max.messages: default 100000."

- names: [linger.ms]
  client: true
  least: 0
  most: 100
  low: The producer waits only {value} to fill a batch, so it sends many small requests
  high: A record waits up to {value} for its batch
  source: "Apache Kafka's configuration reference: default 5, and 0 before Kafka 4.0. Its example of a longer wait is 50."

- names: [batch.size]
  client: true
  least: 16384
  most: 524288
  low: A batch holds only {value}, so the producer sends many requests
  high: Each partition with records takes {value} of the producer's buffer
  source: "Apache Kafka's configuration reference: default 16384. A batch must fit in the brokers' message.max.bytes, by default 1048588."

- names: [max.request.size]
  client: true
  least: 1048576
  low: The producer refuses a record above {value}
  high: A request can take {value} of memory
  source: "Apache Kafka's configuration reference: default 1 MiB."

- names: [max.in.flight.requests.per.connection]
  client: true
  least: 1
  most: 5
  low: With a limit of {value} on requests in flight, each round trip limits the throughput
  high: Up to {value} requests are in flight, so batches stay small, and a retry can arrive after a later request
  source: "Apache Kafka's configuration reference: at most 5 with idempotence."

- names: [send.buffer.bytes, receive.buffer.bytes]
  client: true
  least: 65536
  most: 8388608
  low: A socket buffer of {value} limits how much one round trip carries
  high: Each connection can take {value} of memory, and the operating system must allow that
  source: "Apache Kafka's manual, Datacenters: enlarge the socket buffers for links with a high latency."

- names: [partitioner.availability.timeout.ms]
  client: true
  least: 1000
  most: 30000
  low: The producer keeps sending records without a key to a slow broker
  high: Records without a key avoid a broker that is slow for {value}, so partitions fill unevenly
  source: "Apache Kafka's configuration reference: off by default."

- names: [transaction.timeout.ms]
  client: true
  least: 10000
  most: 900000
  low: The coordinator aborts a transaction that takes {value}
  high: A dead producer holds back read_committed consumers for {value}
  source: "Apache Kafka's configuration reference: default 60000, and transaction.max.timeout.ms is 900000. Kafka Streams uses 10000."

- names: [session.timeout.ms]
  client: true
  least: 10000
  most: 300000
  low: A consumer that pauses for {value} is removed from its group
  high: The partitions of a dead consumer wait for {value}
  source: "Apache Kafka's configuration reference: default 45000, and by default the brokers accept 6000 to 1800000. sarama's default is
    10 s. librdkafka refuses a session above max.poll.interval.ms, by default 300000."

- names: [heartbeat.interval.ms]
  client: true
  least: 1000
  most: 15000
  low: Each consumer sends a heartbeat every {value}
  high: A consumer learns of a rebalance only with its next heartbeat, after up to {value}
  source: "Apache Kafka's configuration reference: default 3000. It requires less than the session, and advises at most a third."

- names: [max.poll.interval.ms]
  client: true
  least: 30000
  most: 1800000
  low: A consumer that works on one poll for {value} is removed from its group
  high: A hung consumer keeps its partitions, and holds up a rebalance, for {value}
  source: "Apache Kafka's configuration reference: default 300000. sarama, franz-go and kafkajs use 60 s."

- names: [max.poll.records]
  client: true
  least: 1
  most: 2000
  low: With a limit of {value} on the records of a poll, the consumer polls and commits more often
  high: One poll returns up to {value} records, which the application must process before it polls again
  source: "Apache Kafka's configuration reference: default 500, at least 1."

- names: [auto.commit.interval.ms]
  client: true
  least: 1000
  most: 5000
  low: Each consumer commits every {value}
  high: The consumer commits only every {value}, and its successor repeats the records since then
  source: "Apache Kafka's configuration reference: default 5000. sarama's default is 1 s."

- names: [fetch.max.wait.ms]
  client: true
  least: 100
  most: 5000
  low: An idle consumer sends a fetch every {value}
  high: The broker holds back a fetch for up to {value}
  source: "Apache Kafka's configuration reference: default 500. franz-go (outside share groups) and kafkajs use 5 s."

- names: [max.partition.fetch.bytes]
  client: true
  least: 262144
  most: 16777216
  low: A fetch returns only {value} of each partition, so the consumer catches up slowly
  high: A fetch can take {value} of memory for each partition
  source: "Apache Kafka's configuration reference: default 1 MiB."

- names: [default.api.timeout.ms]
  client: true
  least: 60000
  most: 300000
  low: A commit fails after {value}
  high: A commit can block the application for {value}
  source: "Apache Kafka's configuration reference: default 60000."

- names: [broker.session.timeout.ms, zookeeper.session.timeout.ms]
  least: 6000
  most: 18000
  low: A broker that pauses for {value} is taken for dead
  high: The partitions of a dead broker wait {value} for a new leader
  source: "Kafka 2.5 raised ZooKeeper's session from 6000 to 18000, which is also the range of Amazon MSK. KRaft's default is 9000."

- names: [broker.heartbeat.interval.ms]
  least: 1000
  most: 3000
  low: Each broker sends a heartbeat every {value}
  high: A broker sends a heartbeat only every {value}
  source: "Apache Kafka's configuration reference: default 2000."

- names: [replica.lag.time.max.ms]
  least: 10000
  most: 30000
  low: A follower that lags for {value} leaves the ISR
  high: A stalled follower holds up acks=all for {value} or more
  source: "Kafka 2.5 raised the default from 10000 to 30000, which is also the range of Amazon MSK."

- names: [controller.quorum.fetch.timeout.ms]
  least: 2000
  most: 10000
  low: A pause of {value} starts a controller election
  high: A dead controller is replaced only after {value}
  source: "Apache Kafka's configuration reference: default 2000."

- names: [replica.socket.timeout.ms, controller.socket.timeout.ms, request.timeout.ms]
  least: 10000
  most: 30000
  low: A broker reconnects if another node takes {value} to respond
  high: A broker waits up to {value} for a node that does not respond
  source: "Apache Kafka's configuration reference: default 30000. replica.socket.timeout.ms may not be below replica.fetch.wait.max.ms."

- names: [replica.fetch.backoff.ms]
  least: 200
  most: 1000
  low: Followers retry failed fetches every {value}
  high: After a failed fetch a follower waits {value}
  source: "Apache Kafka's configuration reference: default 1000."

- names: [replica.fetch.wait.max.ms]
  least: 100
  most: 500
  low: Idle followers send a fetch every {value}
  high: The leader holds back a follower's fetch for up to {value}
  source: "Apache Kafka's configuration reference: default 500, and always below replica.lag.time.max.ms."

- names: [replica.fetch.min.bytes]
  least: 1
  low: Followers send more fetches
  high: The leader holds back a follower's fetch until it has {value}
  source: "Apache Kafka's configuration reference: default 1."

- names: [replica.fetch.max.bytes]
  least: 1048576
  most: 16777216
  low: A follower fetches only {value} of a partition at a time
  high: A follower's fetch can take {value} of memory for each partition
  source: "Apache Kafka's configuration reference: default 1 MiB."

- names: [num.replica.fetchers]
  least: 1
  most: 8
  low: Each broker copies from another broker with too few threads
  high: Brokers run more threads and connections
  source: "Apache Kafka's configuration reference: default 1."

- names: [replica.socket.receive.buffer.bytes, socket.send.buffer.bytes, socket.receive.buffer.bytes]
  least: 65536
  most: 8388608
  low: A socket buffer of {value} limits how much one round trip carries
  high: Each connection can take {value} of memory, and the operating system must allow that
  source: "Apache Kafka's manual, Datacenters: enlarge the socket buffers for links with a high latency."

- names: [num.network.threads, num.io.threads]
  least: 3
  most: 32
  low: The requests of all clients share {value} threads
  high: Brokers run more threads
  source: "Apache Kafka's configuration reference: defaults 3 and 8."

- names: [num.recovery.threads.per.data.dir]
  least: 2
  most: 32
  low: A broker recovers its logs with too few threads
  high: A starting broker loads its disk more
  source: "Apache Kafka's configuration reference: default 2."

- names: [initial.broker.registration.timeout.ms]
  least: 60000
  most: 600000
  low: A broker exits if it cannot register within {value}
  high: A broker that cannot register exits only after {value}
  source: "Apache Kafka's configuration reference: default 60000."

- names: [leader.imbalance.check.interval.seconds]
  least: 30
  most: 300
  low: Leaders move back within {value} after a broker returns
  high: Leaders move back only every {value}
  source: "Apache Kafka's configuration reference: default 300."

- names: [log.retention.check.interval.ms]
  least: 10000
  most: 300000
  low: Brokers check their logs every {value}
  high: Brokers look for segments to delete only every {value}
  source: "Apache Kafka's configuration reference: default 300000."

- names: [file.delete.delay.ms]
  least: 1000
  most: 60000
  low: A read of a deleted segment fails after {value}
  high: A deleted segment keeps its disk space for {value}
  source: "Apache Kafka's configuration reference: default 60000."

- names: [log.cleaner.backoff.ms]
  least: 1000
  most: 15000
  low: The cleaner looks for work every {value}
  high: The cleaner sleeps for {value} at a time
  source: "Apache Kafka's configuration reference: default 15000."

- names: [group.initial.rebalance.delay.ms]
  least: 3000
  most: 30000
  low: A new group waits only {value} for its members, so it rebalances more often
  high: An empty group takes {value} to start
  source: "Apache Kafka's configuration reference: default 3000, which Kafka's server.properties recommends for production."

- names: [offsets.retention.minutes]
  least: 10080
  most: 43200
  low: The coordinator deletes the offsets of a group that has been empty for {value}
  high: The coordinator keeps the offsets of unused groups for {value}
  source: "Apache Kafka's configuration reference: default 7 days."

- names: [transactional.id.expiration.ms, producer.id.expiration.ms]
  least: 86400000
  most: 2073600000
  low: The brokers forget a producer that has been idle for {value}
  high: The brokers keep the state of an idle producer for {value}
  source: "Apache Kafka's configuration reference: defaults of 7 days and 1 day."

- names: [group.consumer.session.timeout.ms, group.consumer.min.session.timeout.ms, group.consumer.max.session.timeout.ms,
    consumer.session.timeout.ms]
  least: 15000
  most: 300000
  low: A consumer that pauses for {value} is removed from its group
  high: The partitions of a dead consumer wait for {value}
  source: "Apache Kafka's configuration reference: default 45000. A session outside 45000 to 60000 needs the brokers' minimum or maximum
    to change too."

- names: [group.share.session.timeout.ms, group.share.min.session.timeout.ms, share.session.timeout.ms]
  least: 15000
  most: 60000
  low: A consumer that pauses for {value} is removed from its group
  high: The partitions of a dead consumer wait for {value}
  source: "Apache Kafka's configuration reference: default 45000, which is also the brokers' default minimum. Their default maximum is
    60000."

- names: [group.consumer.heartbeat.interval.ms, group.consumer.min.heartbeat.interval.ms, consumer.heartbeat.interval.ms,
    group.share.heartbeat.interval.ms, group.share.min.heartbeat.interval.ms, share.heartbeat.interval.ms]
  least: 3000
  most: 15000
  low: Each consumer sends a heartbeat every {value}
  high: A consumer learns of a rebalance only with its next heartbeat, after up to {value}
  source: "Apache Kafka's configuration reference: default 5000, and by default the brokers accept 5000 to 15000. The classic protocol
    uses 3000."

- names: [group.share.record.lock.duration.ms, share.record.lock.duration.ms]
  least: 15000
  most: 600000
  low: A record that takes {value} is delivered again
  high: The records of a dead member wait for {value}
  source: "Apache Kafka's configuration reference: default 30000. A lock outside 15000 to 60000 needs the brokers' minimum or maximum to
    change too."

- names: [group.share.min.record.lock.duration.ms]
  least: 15000
  most: 30000
  low: A record that takes {value} is delivered again
  high: The records of a dead member wait for {value}
  source: "Apache Kafka's configuration reference: default 15000, from 1000 to 30000."

- names: [group.share.max.record.lock.duration.ms]
  least: 30000
  most: 600000
  low: A record that takes {value} is delivered again
  high: The records of a dead member wait for {value}
  source: "Apache Kafka's configuration reference: default 60000, from 30000 to 3600000."

- names: [group.share.delivery.count.limit]
  least: 2
  most: 10
  low: The group gives up a record after {value} deliveries
  high: A bad record is delivered up to {value} times
  source: "Apache Kafka's configuration reference: 2 to 10."

- names: [group.share.partition.max.record.locks]
  least: 100
  most: 4000
  low: Only {value} records of a partition can be in flight
  high: The brokers keep more state
  source: "Apache Kafka's configuration reference: default 2000, and by default the brokers accept 100 to 4000."

- names: [transaction.abort.timed.out.transaction.cleanup.interval.ms]
  least: 2000
  most: 10000
  low: Coordinators look for expired transactions every {value}
  high: Coordinators look for expired transactions only every {value}
  source: "Apache Kafka's configuration reference: default 10000."

- names: [retention.ms]
  least: 3600000
  most: 2592000000
  low: The topic deletes records after {value}, whether or not they have been read
  high: The topic keeps records on the disk for {value}
  source: "Apache Kafka's configuration reference: default 7 days."

- names: [retention.bytes]
  least: 1048576
  low: Each partition deletes records beyond {value}, whether or not they have been read
  high: Each partition can keep {value} on the disk
  source: "Apache Kafka's configuration reference: no limit by default."

- names: [segment.bytes, offsets.topic.segment.bytes]
  least: 1048576
  low: With segments of {value}, brokers have more files open
  high: A segment grows to {value} before it can be deleted or compacted, and a recovery reads all of it
  source: "Apache Kafka's configuration reference: defaults of 1 GiB and 100 MiB. segment.bytes is at least 1 MiB."

- names: [max.message.bytes]
  least: 1048576
  low: The brokers refuse a batch above {value}
  high: A batch can take {value} of memory in brokers and consumers
  source: "Apache Kafka's configuration reference: default 1048588, which is 12 bytes above 1 MiB."

- names: [delete.retention.ms]
  least: 86400000
  most: 604800000
  low: Compaction removes a tombstone after {value}
  high: Tombstones stay for {value}
  source: "Apache Kafka's configuration reference: default 1 day."

- names: [leader.replication.throttled.rate, follower.replication.throttled.rate]
  least: 1048576
  low: Replication is throttled to {value} bytes a second
  high: Replication takes more bandwidth from the clients
  source: "Apache Kafka's manual, Limiting Bandwidth Usage: the throttle must exceed the rate of writes. Kafka's description of both
    properties advises more than 1 MB/s, since a lower throttle is inexact."

- names: [replication.factor, offsets.topic.replication.factor, transaction.state.log.replication.factor,
    share.coordinator.state.topic.replication.factor, default.replication.factor]
  least: 2
  low: Each partition has too few replicas
  high: Each further replica takes disk space and network traffic, and existing partitions must be reassigned
  source: "Apache Kafka's configuration reference: default 3 for the internal topics."

- names: [min.insync.replicas, transaction.state.log.min.isr, share.coordinator.state.topic.min.isr]
  least: 2
  low: An acknowledged record can be on as few as {value} of its replicas
  high: Writes stop while fewer than {value} replicas are in sync
  source: "Apache Kafka's configuration reference: typically 2, with 3 replicas and acks=all."

# These are keys of a scenario, here in milliseconds.
- names: [dns_cache.ms]
  least: 5000
  most: 30000
  low: The JVMs look up a name again after {value}
  high: The JVMs keep an address for {value}
  source: "The JVM's networkaddress.cache.ttl: 30 s by default."

- names: [kill_unless_serving_after.ms]
  least: 60000
  most: 3600000
  low: The probe kills a broker that takes {value} to start
  high: A broker that hangs at its start is killed only after {value}
  source: "Kubernetes' manual on startup probes: cover the longest start."

- names: [emit.checkpoints.interval.seconds]
  least: 5
  most: 300
  low: The mirror reads the offsets of every group every {value}
  high: The translated offsets are up to {value} old
  source: "MirrorMaker's configuration reference: default 60."

- names: [sync.group.offsets.interval.seconds]
  least: 5
  most: 300
  low: The mirror commits offsets for every group every {value}
  high: The mirror commits translated offsets only every {value}
  source: "MirrorMaker's configuration reference: default 60."

- names: [refresh.topics.interval.seconds, refresh.groups.interval.seconds]
  least: 30
  most: 600
  low: The mirror lists all topics or groups every {value}
  high: The mirror finds a new topic or group only after up to {value}
  source: "MirrorMaker's configuration reference: default 600."

- names: [offset.lag.max]
  least: 10
  most: 1000
  low: The mirror writes an offset sync for every {value} records of a partition
  high: A translated offset lies up to {value} records back in each partition
  source: "MirrorMaker's configuration reference: default 100."

- names: [offset.flush.interval.ms]
  least: 5000
  most: 120000
  low: The mirror stores its positions every {value}
  high: After a crash the mirror copies up to {value} of records again
  source: "Kafka Connect's configuration reference: default 60000."

- names: [tasks.max]
  least: 1
  most: 32
  low: The mirror copies all partitions with {value} consumers and producers
  high: The mirror runs up to {value} consumers and producers, each with its own buffers
  source: "Kafka Connect's configuration reference: default 1, at least 1."
