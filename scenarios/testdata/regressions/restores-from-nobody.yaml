name: restores-from-nobody
description: "The consumer that restores a member's state knows only a broker that has been decommissioned."
seed: 14737
duration: 17s
settle: 75s

cluster:
  zones: [a]
  controllers: { count: 5 }
  brokers:
    per_zone: 1
    config:
      offsets.topic.replication.factor: 1
      offsets.topic.num.partitions: 3
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 2400
      controller.quorum.election.timeout.ms: 300
      replica.fetch.backoff.ms: 100
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 12ms, jitter: 17ms, bandwidth: 20Mbit }
    interface: 100Mbit
    dns_cache: 5s
  disks: { queue_depth: 1, count: 2, flush: "every 1" }

topics:
  t1: { partitions: 2, replication.factor: 1 }
  t2:
    partitions: 6
    replication.factor: 1
    config: { segment.ms: 2000, segment.jitter.ms: 1500 }

workload:
  producers:
    - name: p1
      topic: t2
      executor: ramping-arrival-rate
      rate: 0/s
      stages:
        - { duration: 4s, target: 200/s }
      message_size: 32B
      keys: { distribution: hot, cardinality: 7 }
      batch_records: 1
    - name: p2
      topic: t2
      executor: shared-iterations
      records: 1
      message_size: 32B
      keys: { distribution: uniform, cardinality: 817 }
      tombstones: 5%
      batch_records: 7
  consumers:
    - name: c1
      group: g1
      topic: [t2]
      stalls:
        - { at: 89ms, for: 7365ms }
      instance_ids: true
      config:
        session.timeout.ms: 9000
        heartbeat.interval.ms: 2250
        partition.assignment.strategy: org.apache.kafka.clients.consumer.StickyAssignor
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 2000
        fetch.min.bytes: 1
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 20000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000
      state: { size: 200kB, volume: persistent, restore_rate: 200kB, updates: 10% }
    - name: c2
      group: g2
      zone: a
      topic: [t2]
      start_at: 9s
      stop_at: 10s
      instance_ids: true
      racks: true
      config:
        session.timeout.ms: 12000
        heartbeat.interval.ms: 4000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 200
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 60000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
      state: { size: 200kB, volume: persistent, restore_rate: 200kB, updates: 10% }
    - name: c3
      group: g3
      topic: [t1]
      processing_time: 100us
      stalls:
        - { at: 10s, for: 6ms }
      instance_ids: true
      config:
        group.protocol: consumer
        group.remote.assignor: range
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 2000
        isolation.level: read_committed
        max.poll.records: 50
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 10000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 2000
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 8000
      state: { size: 200kB, restore_rate: 200kB, updates: 10% }

timeline:
  - { at: 1s, operator: scale, target: { clients: c1 }, count: 2 }
  - at: 1s
    for: 14297ms
    fault: link
    between: [[broker-1, controller-2, controller-4, controller-5], [controller-1, controller-3]]
    latency: 448ms
    jitter: 7ms
    corrupt: 2%
    bandwidth: 1Mbit
  - { at: 3058ms, operator: add_brokers, zones: [a] }
  - { at: 11742ms, operator: decommission, target: { node: broker-1 } }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 1 }
