name: acked-in-vain-below-the-log-start
description: "A leader takes new batches for repeats of deleted ones. That does not move the start of the log back."
seed: 7
duration: 38s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { count: 1 }
  brokers:
    nodes: [a, a, a, a, a]
    config:
      transaction.state.log.num.partitions: 1
      offsets.topic.num.partitions: 1
      replica.lag.time.max.ms: 4000
      group.initial.rebalance.delay.ms: 0
      max.incremental.fetch.session.cache.slots: 2
      remote.log.storage.system.enable: true
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 5ms, p99: 140ms, bandwidth: 20Mbit }
    flow: 100Mbit
    idle_timeout: 16s
    dns_cache: 5s
  disks: { write_latency: 1ms, sync_latency: 0ns }
  object_store: { timeout: 3s }

topics:
  t1:
    partitions: 3
    replication.factor: 4
    config:
      min.insync.replicas: 3
      unclean.leader.election.enable: true
      index.interval.bytes: 64
      max.compaction.lag.ms: 6000
      flush.ms: 500
      compression.type: lz4
      segment.bytes: 4194304
      max.message.bytes: 20000
      remote.storage.enable: true
      segment.ms: 2000
      local.retention.ms: 6000

workload:
  producers:
    - name: p1
      zone: a
      topic: t1
      executor: constant-arrival-rate
      rate: 50/s
      message_size: 1kB
      keys: { distribution: uniform, cardinality: 866 }
      tombstones: 5%
      batch_records: 1
      transaction: { every: 812ms }
      config:
        acks: all
        enable.idempotence: true
        retries: 3
        linger.ms: 0
        batch.size: 0
        compression.type: gzip
        request.timeout.ms: 6000
        delivery.timeout.ms: 36000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        max.request.size: 30000
        metadata.max.age.ms: 20000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        transaction.timeout.ms: 3000
  consumers:
    - name: late
      group: late
      topic: [t1]
      on_poison_pill: skip
      start_at: 34750ms
      config:
        session.timeout.ms: 10000
        auto.offset.reset: earliest
        max.poll.interval.ms: 15000

timeline:
  - { at: 36469ms, operator: delete_records, partition: t1/0 }
  - { at: 14528ms, for: 2s, fault: object_store, error: 90%, effect: throttle }
  - { at: 36688ms, for: 3ms, fault: zone_outage, target: { zone: a } }
  - { at: 6122ms, for: 15860ms, fault: power_loss, target: { follower_of: t1/1 } }
  - { at: 3002ms, operator: move_leader, to: { follower_of: t1/1 }, partition: t1/1 }
  - { at: 17081ms, for: 8s, fault: object_store, effect: outage, hang: true }
  - at: 7101ms
    for: 15270ms
    fault: link
    between: [[broker-1, broker-4, broker-5, controller-1], [broker-2, broker-3]]
    bandwidth: 1Mbit

expect:
  loss: predicted
  minimums: { acked: 0, faults: 5 }
