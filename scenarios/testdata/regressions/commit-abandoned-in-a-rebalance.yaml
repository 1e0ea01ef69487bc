name: commit-abandoned-in-a-rebalance
description: "A member loses its partitions while it retries the commit before a rebalance."
seed: 212
duration: 21s
settle: 75s

cluster:
  zones: [a, b, c]
  controllers: { nodes: [a, c, c, b] }
  brokers:
    count: 5
    config:
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      controlled.shutdown.enable: false
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 1ms, p99: 5ms, bandwidth: 20Mbit }
  disks: { write_latency: 1ms, sync_latency: 10ms, queue_depth: 1, flush: before_ack }
  offsets_history: { size: 100MB }
  transactions_history: { size: 100MB }

topics:
  t1:
    partitions: 1
    replication.factor: 5
    config: { min.insync.replicas: 2, segment.jitter.ms: 1500, compression.type: producer }
  t2:
    partitions: 1
    replication.factor: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      segment.ms: 2000
      index.interval.bytes: 1024
      message.timestamp.type: LogAppendTime
      preallocate: true
      segment.bytes: 1048576
      max.message.bytes: 20000

workload:
  producers:
    - name: p1
      count: 3
      topic: t1
      executor: constant-arrival-rate
      rate: 1/s
      message_size: 32B
      keys: { distribution: zipf, cardinality: 1 }
      tombstones: 40%
      batch_records: 7
      config:
        acks: 1
        enable.idempotence: false
        max.in.flight.requests.per.connection: 5
        retries: 3
        linger.ms: 20
        batch.size: 0
        request.timeout.ms: 9000
        delivery.timeout.ms: 12000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
    - name: p2
      count: 2
      topic: t2
      executor: constant-arrival-rate
      rate: 73/s
      message_size: 32B
      keys: { distribution: uniform, cardinality: 695 }
      start_at: 11s
      config:
        acks: 0
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        retries: 3
        linger.ms: 0
        batch.size: 500
        compression.type: snappy
        request.timeout.ms: 7000
        delivery.timeout.ms: 10000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 20000
  consumers:
    - name: c1
      group: g1
      topic: [t1, t2]
      processing_time: 100us
      stop_at: 5s
      instance_ids: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 2000
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.StickyAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        auto.offset.reset: latest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 50
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 10000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 50
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
        metadata.max.age.ms: 10000
    - name: c2
      group: g2
      topic: [t1, t2]
      instance_ids: true
      config:
        session.timeout.ms: 15000
        heartbeat.interval.ms: 5000
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 2000
        isolation.level: read_committed
        fetch.min.bytes: 1
        fetch.max.wait.ms: 50
        reconnect.backoff.max.ms: 50
        max.poll.interval.ms: 15000
        metadata.max.age.ms: 10000
      state: { size: 200kB, restore_rate: 200kB, updates: 10% }

timeline:
  - { at: 12703ms, operator: add_partitions, topic: t1, partitions: 5 }
  - { at: 12706ms, operator: restart, target: { leader_of: t2/0 } }
  - { at: 14477ms, for: 5143ms, fault: kill, target: all }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 1 }

checks:
  porcupine: 100%
