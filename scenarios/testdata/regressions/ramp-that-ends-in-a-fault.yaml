name: ramp-that-ends-in-a-fault
description: "A producer's rate falls to zero while it still connects to old addresses, so no later transaction shows its recovery."
seed: 4454
duration: 15s
settle: 75s

cluster:
  zones: [a, b, c, d]
  controllers: { nodes: [b] }
  brokers:
    per_zone: 1
    config: { transaction.state.log.num.partitions: 1, offsets.topic.num.partitions: 1 }
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 11ms, jitter: 3ms, bandwidth: 20Mbit }
    links:
      - { between: [d, b], link: { latency: 31ms } }
    interface: 100Mbit
    flow: 100Mbit
  disks: { flush: "every 20" }
  offsets_history: { size: 100MB }
  transactions_history: { size: 100MB }

topics:
  t1: { partitions: 1, replication.factor: 1 }
  t2: { partitions: 2, replication.factor: 2 }

quotas:
  - { client: p1, producer_byte_rate: 20kB }

workload:
  producers:
    - name: p1
      count: 3
      topic: t2
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        - { duration: 3s, target: 166/s }
        - { duration: 2s, target: 0/s }
      message_size: 32B
      transaction: { every: 1457ms }
      config:
        acks: all
        linger.ms: 200
        compression.type: gzip
        request.timeout.ms: 3000
        delivery.timeout.ms: 9000
  consumers:
    - name: c2
      group: g2
      topic: [t2]
      processing_time: 100us
      on_poison_pill: skip
      stop_at: 5s
      racks: true
      config:
        session.timeout.ms: 15000
        heartbeat.interval.ms: 2500
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.CooperativeStickyAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        auto.offset.reset: earliest
        enable.auto.commit: true
        max.poll.records: 50
        max.partition.fetch.bytes: 10000
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 20000
        reconnect.backoff.max.ms: 50
        max.poll.interval.ms: 8000
      state: { size: 200kB, volume: persistent, restore_rate: 200kB, updates: 10% }
    - name: c3
      group: g3
      topic: [t1, t2]
      processing_time: 100us
      on_poison_pill: skip
      instance_ids: true
      config:
        session.timeout.ms: 13000
        heartbeat.interval.ms: 2600
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 8000

timeline:
  - { at: 1s, fault: dns, target: majority, change_ip: true }
  - { at: 13741ms, fault: dns, target: { node: broker-1 }, change_ip: true }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 2 }

checks:
  porcupine: 100%
