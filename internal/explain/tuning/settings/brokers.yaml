# Brokers, controllers and groups.
# row.go describes the keys of a row.

- names: [broker.session.timeout.ms]
  also: [zookeeper.session.timeout.ms]
  least: 6000
  most: 18000
  low: A broker that pauses for {value} is taken for dead
  high: The partitions of a dead broker wait {value} for a new leader
  source: "Kafka 2.5 raised ZooKeeper's session from 6000 to 18000, which is also the range of Amazon MSK. KRaft's default is 9000."
  try: { of: [cluster], lower: true, higher: true, when: [disturbance], met: fenced-broker }
  bounds: [{ lesser: broker.heartbeat.interval.ms, factor: 3 }]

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
  try: { of: [cluster], lower: true, higher: true, when: [disturbance], met: shrunk-isr }
  bounds: [{ lesser: replica.fetch.wait.max.ms, factor: 2 }]

- names: [controller.quorum.fetch.timeout.ms]
  least: 2000
  most: 10000
  low: A pause of {value} starts a controller election
  high: A dead controller is replaced only after {value}
  source: "Apache Kafka's configuration reference: default 2000."
  try: { of: [cluster], lower: true, higher: true, when: [disturbance], met: replaced-controller }

- &node-timeout
  names: [replica.socket.timeout.ms, controller.socket.timeout.ms]
  least: 10000
  most: 30000
  low: A broker reconnects if another node takes {value} to respond
  high: A broker waits up to {value} for a node that does not respond
  source: "Apache Kafka's configuration reference: default 30000. replica.socket.timeout.ms may not be below replica.fetch.wait.max.ms."
  try: { of: [cluster], lower: true, when: [disturbance] }
  bounds: [{ lesser: replica.fetch.wait.max.ms, factor: 2 }]

- names: [add.partitions.to.txn.retry.backoff.ms]
  least: 5
  most: 20
  low: A leader repeats its request to a busy transaction coordinator every {value}
  high: A leader holds a transaction's records for {value} whenever the coordinator is busy with that producer
  source: "Apache Kafka's AddPartitionsToTxnConfig: default 20, at least 1."

- names: [replica.fetch.backoff.ms]
  least: 200
  most: 1000
  low: Followers retry failed fetches every {value}
  high: After a failed fetch a follower waits {value}
  source: "Apache Kafka's configuration reference: default 1000."
  try: { of: [cluster], lower: true, when: [disturbance] }

- names: [replica.fetch.wait.max.ms]
  least: 100
  most: 500
  low: Idle followers send a fetch every {value}
  high: The leader holds back a follower's fetch for up to {value}
  source: "Apache Kafka's configuration reference: default 500, and always below replica.lag.time.max.ms."
  try: { of: [cluster], lower: true }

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
  try: { of: [cluster], higher: true, when: [catching-up] }

- names: [num.replica.fetchers]
  least: 1
  most: 8
  low: Each broker copies from another broker with too few threads
  high: Brokers run more threads and connections
  source: "Apache Kafka's configuration reference: default 1."
  try: { of: [cluster], higher: true }

- names: [replica.socket.receive.buffer.bytes, socket.send.buffer.bytes, socket.receive.buffer.bytes]
  least: 65536
  most: 8388608
  low: A socket buffer of {value} limits how much one round trip carries
  high: Each connection can take {value} of memory, and the operating system must allow that
  source: "Apache Kafka's manual, Datacenters: enlarge the socket buffers for links with a high latency."
  try: { of: [cluster], higher: true, when: [full-socket-buffer] }

- names: [num.network.threads]
  also: [num.io.threads]
  least: 3
  most: 32
  low: The requests of all clients share {value} threads
  high: Brokers run more threads
  source: "Apache Kafka's configuration reference: defaults 3 and 8."
  try: { of: [cluster], higher: true, when: [cold-reads] }

- names: [num.recovery.threads.per.data.dir]
  least: 2
  most: 32
  low: A broker recovers its logs with too few threads
  high: A starting broker loads its disk more
  source: "Apache Kafka's configuration reference: default 2."
  try: { of: [cluster], higher: true, when: [restart] }

- names: [initial.broker.registration.timeout.ms]
  least: 60000
  most: 600000
  low: A broker exits if it cannot register within {value}
  high: A broker that cannot register exits only after {value}
  source: "Apache Kafka's configuration reference: default 60000."
  try: { of: [cluster], higher: true, when: [restart] }

- names: [leader.imbalance.check.interval.seconds]
  least: 30
  most: 300
  low: Leaders move back within {value} after a broker returns
  high: Leaders move back only every {value}
  source: "Apache Kafka's configuration reference: default 300."
  try: { of: [cluster], lower: true, when: [disturbance] }

- names: [log.retention.check.interval.ms]
  least: 10000
  most: 300000
  low: Brokers check their logs every {value}
  high: Brokers look for segments to delete only every {value}
  source: "Apache Kafka's configuration reference: default 300000."
  try: { of: [cluster], lower: true, when: [full-disk] }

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
  try: { of: [cluster], lower: true, higher: true, when: [classic-groups] }

- names: [offsets.retention.minutes]
  least: 10080
  most: 43200
  low: The coordinator deletes the offsets of a group that has been empty for {value}
  high: The coordinator keeps the offsets of unused groups for {value}
  source: "Apache Kafka's configuration reference: default 7 days."
  try: { of: [cluster], higher: true, when: [expired-offsets] }

- names: [transactional.id.expiration.ms]
  least: 86400000
  most: 2073600000
  low: The brokers forget a producer that has been idle for {value}
  high: The brokers keep the state of an idle producer for {value}
  source: "Apache Kafka's configuration reference: default 7 days."

- names: [producer.id.expiration.ms]
  least: 900000
  most: 2073600000
  low: The brokers forget a producer that has been idle for {value}
  high: The brokers keep the state of an idle producer for {value}
  source: "Apache Kafka's configuration reference: default 1 day, and no less than the producers' delivery.timeout.ms."

- names: [max.connections, max.connections.per.ip]
  explains: The clients need more connections than a broker accepts
  cost: Each connection takes an open file and some heap.

- names: [log.cleaner.dedupe.buffer.size]
  explains: The log cleaner's buffer takes its share of the heap at the start
  cost: With a smaller buffer, compaction needs more passes.

- names: [group.consumer.session.timeout.ms]
  also: [group.consumer.min.session.timeout.ms, group.consumer.max.session.timeout.ms, consumer.session.timeout.ms]
  least: 15000
  most: 300000
  low: A consumer that pauses for {value} is removed from its group
  high: The partitions of a dead consumer wait for {value}
  source: "Apache Kafka's configuration reference: default 45000. A session outside 45000 to 60000 needs the brokers' minimum or maximum
    to change too."
  try: { of: [cluster], lower: true, higher: true, when: [consumer-groups], met: lost-members }
  bounds:
    - { lesser: group.consumer.min.session.timeout.ms, factor: 1 }
    - { lesser: group.consumer.session.timeout.ms, factor: 1, greater: group.consumer.max.session.timeout.ms }
    - { lesser: group.consumer.heartbeat.interval.ms, factor: 3 }

- names: [group.consumer.heartbeat.interval.ms]
  also: [group.consumer.min.heartbeat.interval.ms, consumer.heartbeat.interval.ms, group.share.heartbeat.interval.ms,
    group.share.min.heartbeat.interval.ms, share.heartbeat.interval.ms]
  least: 3000
  most: 15000
  low: Each consumer sends a heartbeat every {value}
  high: A consumer learns of a rebalance only with its next heartbeat, after up to {value}
  source: "Apache Kafka's configuration reference: default 5000, and by default the brokers accept 5000 to 15000. The classic protocol
    uses 3000."
  try: { of: [cluster], lower: true, when: [consumer-groups] }
  bounds:
    - { lesser: group.consumer.min.heartbeat.interval.ms, factor: 1 }
    - { lesser: group.share.min.heartbeat.interval.ms, factor: 1, greater: group.share.heartbeat.interval.ms }

- names: [group.share.session.timeout.ms]
  also: [group.share.min.session.timeout.ms, share.session.timeout.ms]
  least: 15000
  most: 60000
  low: A consumer that pauses for {value} is removed from its group
  high: The partitions of a dead consumer wait for {value}
  source: "Apache Kafka's configuration reference: default 45000, which is also the brokers' default minimum. Their default maximum is
    60000."
  try: { of: [cluster], lower: true, when: [share-groups], met: lost-members }
  bounds:
    - { lesser: group.share.min.session.timeout.ms, factor: 1 }
    - { lesser: group.share.heartbeat.interval.ms, factor: 3 }

- names: [group.share.record.lock.duration.ms]
  also: [share.record.lock.duration.ms]
  least: 15000
  most: 600000
  low: A record that takes {value} is delivered again
  high: The records of a dead member wait for {value}
  source: "Apache Kafka's configuration reference: default 30000. A lock outside 15000 to 60000 needs the brokers' minimum or maximum to
    change too."
  try: { of: [cluster], lower: true, higher: true, when: [share-groups] }
  bounds: [{ lesser: group.share.min.record.lock.duration.ms, factor: 1 }]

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
  bounds: [{ lesser: group.share.record.lock.duration.ms, factor: 1 }]

- names: [group.share.delivery.count.limit]
  least: 2
  most: 10
  low: The group gives up a record after {value} deliveries
  high: A bad record is delivered up to {value} times
  source: "Apache Kafka's configuration reference: 2 to 10."
  try: { of: [cluster], higher: true, when: [share-groups] }

- names: [group.share.partition.max.record.locks]
  least: 100
  most: 4000
  low: Only {value} records of a partition can be in flight
  high: The brokers keep more state
  source: "Apache Kafka's configuration reference: default 2000, and by default the brokers accept 100 to 4000."
  try: { of: [cluster], higher: true, when: [share-groups] }

- names: [request.timeout.ms]
  <<: *node-timeout

- names: [transaction.abort.timed.out.transaction.cleanup.interval.ms]
  least: 2000
  most: 10000
  low: Coordinators look for expired transactions every {value}
  high: Coordinators look for expired transactions only every {value}
  source: "Apache Kafka's configuration reference: default 10000."
  try: { of: [cluster], lower: true, when: [transactions], met: timed-out-transactions }

- names: [leader.replication.throttled.rate, follower.replication.throttled.rate]
  usual: true
  least: 1048576
  low: Replication is throttled to {value} bytes a second
  high: Replication takes more bandwidth from the clients
  source: "Apache Kafka's manual, Limiting Bandwidth Usage: the throttle must exceed the rate of writes. Kafka's description of both
    properties advises more than 1 MB/s, since a lower throttle is inexact."

- names: [auto.leader.rebalance.enable]
  cost: Leadership moves back to the preferred replicas while the cluster is under load.

- names: [controlled.shutdown.enable]
  cost: A broker takes a little longer to stop.

- names: [log.cleaner.enable]
  cost: The first compaction reads and rewrites the whole backlog.

- names: [producer_byte_rate]
  weakness: A quota lets the producer write only {value} a second (producer_byte_rate).
  cost: The brokers throttle the producer whenever it exceeds the quota.

- names: [consumer_byte_rate]
  weakness: A quota lets the consumer read only {value} a second (consumer_byte_rate).
  cost: The consumer with the quota catches up more slowly.

- names: [quotas]
  weakness: No quota limits the client that takes most of the brokers' capacity.
  step: "Set these quotas with kafka-configs --entity-type clients: {value}."

- names: [quotas=null]
  step: Remove the clients' quotas, with kafka-configs --entity-type clients.

- names: [flush, disks.flush]
  usual: true
  weakness: The brokers acknowledge a record before they sync it to the disk, as Kafka does by default.
  cost: Every write waits for an fsync.

- names: [log.flush.interval.messages, flush.messages]
  usual: true
  least: 1
  only_least: true
  low: Every write waits for an fsync
  high: The brokers acknowledge a record before they sync it to the disk
  source: "Apache Kafka's configuration reference: at least 1, and by default the operating system decides when to sync."

- names: [log.flush.interval.messages=1]
  change: flush.messages=1 for all topics, with the broker property log.flush.interval.messages=1

- names: [remote.fetch.max.wait.ms]
  least: 500
  most: 10000
  low: A broker discards a read from the object store that takes {value}
  high: A fetch, with its local partitions, waits up to {value} for the object store
  source: "Apache Kafka's configuration reference: default 500."

- names: [remote.log.reader.threads, remote.log.manager.copier.thread.pool.size, remote.log.manager.thread.pool.size]
  least: 10
  most: 100
  low: Requests to the object store queue behind {value} others
  high: Up to {value} such requests to the object store compete with the clients for memory and the network
  source: "Apache Kafka's configuration reference: default 10."

- names: [remote.log.manager.copy.max.bytes.per.second, remote.log.manager.fetch.max.bytes.per.second]
  least: 1048576
  low: A quota of {value} holds back a broker's traffic with the object store
  high: The traffic with the object store can take more of the network from the clients
  source: "Apache Kafka's configuration reference: no limit by default."

- names: [remote.log.manager.task.interval.ms]
  least: 1000
  most: 30000
  low: A broker looks at each tiered partition every {value}
  high: A closed segment waits up to {value} for its upload
  source: "Apache Kafka's configuration reference: default 30000."
