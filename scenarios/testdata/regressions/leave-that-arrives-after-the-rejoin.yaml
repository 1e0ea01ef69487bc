name: leave-that-arrives-after-the-rejoin
description: "A request to leave is delayed on a closed connection, and removes the member that has joined again."
duration: 13s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers: { count: 1 }
  brokers:
    nodes: [b, b]
    config:
      offsets.topic.replication.factor: 2
      offsets.topic.num.partitions: 3
      broker.session.timeout.ms: 18000
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 7ms, jitter: 18ms }
    dns_cache: 5s
  disks: { count: 2, flush: "every 20" }

topics:
  t1: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - name: p1
      topic: t1
      executor: constant-arrival-rate
      rate: 1/s
      message_size: 32B
      keys: { distribution: sequential, cardinality: 151 }
      tombstones: 5%
  consumers:
    - name: c2
      group: g2
      count: 2
      zone: a
      topic: [t1]
      config:
        group.protocol: consumer
        enable.auto.commit: false
        max.poll.interval.ms: 8000
      state: { size: 200kB, volume: persistent, restore_rate: 200kB, updates: 10% }

timeline:
  - { at: 1s, for: 10129ms, fault: partition, target: one, shape: isolate, direction: from }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 1 }
