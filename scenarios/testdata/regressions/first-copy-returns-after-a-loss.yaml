name: first-copy-returns-after-a-loss
description: "A leader without the acknowledged batches makes a producer renumber a batch, and an unclean election brings the first copy back."
seed: 54595054
duration: 36s
settle: 75s

cluster:
  zones: [a, b]
  controllers: { count: 1 }
  brokers:
    count: 5
    config:
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      broker.session.timeout.ms: 6000
      replica.lag.time.max.ms: 4000
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 0
      log.cleaner.backoff.ms: 300
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
      replica.socket.timeout.ms: 4000
      request.timeout.ms: 4000
    liveness_probe: { kill_unless_serving_after: 20s }
    termination_grace_period: 3s
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 4ms, jitter: 20ms, bandwidth: 1Gbit }
    interface: 100Mbit
    idle_timeout: 16s
    dns_cache: 5s
  disks: { write_latency: 1ms, sync_latency: 10ms, queue_depth: 1, flush: "every 20" }

topics:
  t1:
    partitions: 7
    replication.factor: 3
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
      index.interval.bytes: 1024
      retention.ms: 8000
      file.delete.delay.ms: 0
      retention.bytes: 20000
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.01
      segment.ms: 1000
      delete.retention.ms: 1000
      compression.type: producer
      preallocate: true
  t2:
    partitions: 4
    replication.factor: 3
    config:
      min.insync.replicas: 3
      segment.jitter.ms: 1500
      index.interval.bytes: 64
      compression.type: zstd
      message.timestamp.type: LogAppendTime
      preallocate: true
      segment.bytes: 4194304
      max.message.bytes: 20000

workload:
  producers:
    - name: p1
      topic: t1
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        - { duration: 10s, target: 68/s }
      message_size: 1kB
      keys: { distribution: zipf, cardinality: 8 }
      tombstones: 5%
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        retries: 2147483647
        compression.type: gzip
        request.timeout.ms: 6000
        delivery.timeout.ms: 22000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        max.request.size: 30000
        metadata.max.age.ms: 2000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    - name: c1
      group: g1
      topic: [t2]
      processing_time: 100us
      on_poison_pill: skip
      start_at: 2s
      instance_ids: true
      config:
        session.timeout.ms: 7000
        heartbeat.interval.ms: 1750
        partition.assignment.strategy: org.apache.kafka.clients.consumer.StickyAssignor
        auto.offset.reset: earliest
        enable.auto.commit: true
        max.poll.records: 200
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 10000
        fetch.max.bytes: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
    - name: c2
      group: g2
      count: 3
      zone: b
      topic: [t1, t2]
      on_poison_pill: skip
      start_at: 16s
      racks: true
      config:
        session.timeout.ms: 11000
        heartbeat.interval.ms: 2750
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RoundRobinAssignor
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 50
        fetch.min.bytes: 1
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        max.poll.interval.ms: 15000
      sink: { flush_every: 2s, flush_records: 1000, flush_time: 10ms }

timeline:
  - { at: 25148ms, for: 16ms, fault: power_loss, target: { random: 5 } }
  - { at: 34166ms, operator: restart, target: { random: 5 } }
  - { at: 3001ms, for: 19454ms, fault: hold_rpc, api: Fetch, from: brokers, to: minority }
  - { at: 2s, fault: poison_pill, partition: t1/0, processing_time: 500ms }
  - { at: 4329ms, operator: restart, target: { leader_of: t1/0 }, down_for: 24ms }
  - at: 3432ms
    operator: reassign
    to: { nodes: [broker-1, broker-2, broker-5, broker-4, broker-3] }
    topic: t2
    replication.factor: 5

expect:
  loss: predicted
  minimums: { acked: 0, faults: 3 }

checks:
  porcupine: 100%
