name: lost-tail-of-a-compacted-segment
description: "A power loss takes the records of a segment that has just rolled, and leaves the next segment."
seed: 122474676
duration: 19s
settle: 75s

cluster:
  zones: [a, b]
  controllers: { count: 1 }
  brokers:
    per_zone: 4
    config:
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.cleaner.backoff.ms: 300
      log.flush.start.offset.checkpoint.interval.ms: 1000
    heap: 256MiB
    tls: true
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 4ms, jitter: 9ms, bandwidth: 20Mbit }
    interface: 100Mbit
    idle_timeout: 20s
    dns_cache: 5s
  disks: { count: 2, flush: "every 20" }

topics:
  t1:
    partitions: 1
    replication.factor: 2
    config:
      segment.ms: 2000
      segment.jitter.ms: 1500
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.01
      compression.type: zstd
      message.timestamp.type: LogAppendTime
  t2:
    partitions: 1
    replication.factor: 2
    config: { segment.jitter.ms: 1500, cleanup.policy: "compact,delete" }

workload:
  producers:
    - name: p1
      topic: t1
      executor: constant-vus
      vus: 1
      think_time: 74ms
      message_size: 32B
      keys: { distribution: sequential, cardinality: 16 }
      tombstones: 5%
      batch_records: 7
      config: { request.timeout.ms: 2000, reconnect.backoff.max.ms: 50 }
    - name: p2
      count: 2
      topic: t1
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        - { duration: 5s, target: 3/s }
      message_size: 32B
      keys: { distribution: zipf, cardinality: 7 }
      batch_records: 7
      config:
        acks: 0
        enable.idempotence: false
        max.in.flight.requests.per.connection: 8
        linger.ms: 0
        batch.size: 65536
        compression.type: snappy
        request.timeout.ms: 8000
        delivery.timeout.ms: 21000
        buffer.memory: 200000
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: p3
      zone: a
      topic: t2
      executor: shared-iterations
      records: 375
      message_size: 32B
      keys: { distribution: hot, cardinality: 13 }
      tombstones: 5%
      config:
        acks: 1
        enable.idempotence: false
        retries: 3
        linger.ms: 20
        batch.size: 500
        compression.type: gzip
        request.timeout.ms: 5000
        delivery.timeout.ms: 7000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: leaker
      topic: t1
      executor: constant-arrival-rate
      rate: 1/s
      message_size: 32B
      keys: { distribution: uniform }
      start_at: 5825ms
      for: 11001ms
      new_clients: { rate: 800/s, leak: true, connections: 10 }
  consumers:
    - name: c1
      group: g1
      count: 2
      topic: [t1, t2]
      on_poison_pill: skip
      start_at: 1s
      instance_ids: true
      config:
        session.timeout.ms: 10000
        heartbeat.interval.ms: 2500
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: latest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 50
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 10000
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 2000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 8000
      on_error: exit
      restart_backoff: 1s..4s
      termination_grace_period: 4s
      sink: { flush_every: 2s, flush_records: 1000, flush_time: 10ms }
      liveness_probe: { kill_unless_serving_after: 2m }
    - name: c3
      group: g3
      count: 3
      zone: a
      topic: [t1]
      processing_time: 100us
      on_poison_pill: skip
      instance_ids: true
      config:
        group.protocol: consumer
        group.remote.assignor: uniform
        auto.offset.reset: latest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 50
        fetch.min.bytes: 1
        fetch.max.wait.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000
      on_error: exit
      restart_backoff: 1s..4s
      termination_grace_period: 1s
      liveness_probe: { kill_unless_serving_after: 2m }

timeline:
  - { at: 16825ms, for: 200ms, fault: kill, target: { clients: leaker } }
  - { at: 3006ms, operator: move_leader, to: { follower_of: t1/0 }, partition: t1/0 }
  - { at: 16835ms, for: 200ms, fault: power_loss, target: all }
  - { at: 3245ms, for: 4s, fault: pause, target: all }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 3 }

checks:
  porcupine: 100%
