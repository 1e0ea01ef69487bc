name: moved-away-and-back
description: "A replica is moved away and back, while a slow link keeps both moves from its old leader."
seed: 3292
duration: 15s
settle: 75s

cluster:
  zones: [a, b]
  controllers: { nodes: [a, b] }
  brokers:
    per_zone: 4
    config:
      group.initial.rebalance.delay.ms: 1000
      controller.quorum.fetch.timeout.ms: 1000
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 2ms, jitter: 11ms, bandwidth: 20Mbit }
    flow: 100Mbit
    dns_cache: 0ns
  disks: { write_latency: 1ms, queue_depth: 1, count: 2 }

topics:
  t1:
    partitions: 3
    replication.factor: 5
    config:
      min.insync.replicas: 2
      index.interval.bytes: 1024
      segment.index.bytes: 400
      flush.messages: 50
      compression.type: zstd
      message.timestamp.type: LogAppendTime
      preallocate: true
      segment.bytes: 1048576
      max.message.bytes: 20000

workload:
  producers:
    - name: p1
      topic: t1
      executor: constant-arrival-rate
      rate: 25/s
      message_size: 32B
      keys: { distribution: hot, cardinality: 1 }
      batch_records: 1
      start_at: 4s
      config:
        acks: 1
        enable.idempotence: false
        retries: 2147483647
        linger.ms: 200
        batch.size: 0
        compression.type: none
        request.timeout.ms: 4000
      new_clients: { rate: 96/h, leak: true, connections: 1 }
    - name: p2
      count: 2
      zone: b
      topic: t1
      executor: constant-arrival-rate
      rate: 185/s
      message_size: 100B
      keys: { distribution: sequential, cardinality: 2 }
      batch_records: 1
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        retries: 3
        linger.ms: 20
        batch.size: 0
        compression.type: snappy
        request.timeout.ms: 10000
        delivery.timeout.ms: 19000
        buffer.memory: 200000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
      new_clients: { rate: 19/h, leak: true, connections: 1 }
  consumers:
    - name: c2
      group: g2
      topic: [t1]
      instance_ids: true
      racks: true
      config:
        session.timeout.ms: 13000
        heartbeat.interval.ms: 2600
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RoundRobinAssignor
        auto.offset.reset: latest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 200
        fetch.min.bytes: 1
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        max.poll.interval.ms: 8000

timeline:
  - { at: 3010ms, operator: scale, target: { clients: c2 }, count: 2 }
  - at: 6226ms
    for: 7497ms
    fault: link
    zones: [b, a]
    latency: 3ms
    jitter: 1ms
    loss: 8%
    duplicate: 0.5%
    corrupt: 3%
    bandwidth: 1Mbit
  - { at: 8414ms, operator: reassign, to: { nodes: [broker-7, broker-2] }, partition: t1/2, throttle: 1MB }
  - { at: 8416ms, operator: reassign, to: { nodes: [broker-3, broker-8, broker-7, broker-6, broker-5] }, partition: t1/2 }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 1 }

checks:
  porcupine: 100%
