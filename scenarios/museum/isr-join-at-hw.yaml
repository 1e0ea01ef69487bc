# Broker 2 learns the high watermark late on a slow link and takes over from broker 1;
# broker 3, which is behind, copies little at a time and joins too soon.
name: isr-join-at-hw
description: A replica joins the ISR of a new leader without what only the old leader has acknowledged.
seed: 1
runs: 10
duration: 60s
settle: 30s
known_bugs: [isr-join-at-hw]

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2, replica.lag.time.max.ms: 5000, replica.fetch.max.bytes: 4096 }
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us }

topics:
  orders:
    partitions: 6
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: writer
      count: 3
      spread: zones
      topic: orders
      executor: constant-arrival-rate
      rate: 50/s
      message_size: 200B
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
  consumers:
    - name: reader
      group: readers
      count: 2
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }

timeline:
  - { at: 5s, for: 17s, fault: partition, between: [[broker-1], [broker-3]] }
  - { at: 10s, for: 12s, fault: link, between: [[broker-1], [broker-2]], latency: 300ms }
  - { at: 20s, for: 30s, fault: pause, target: { node: broker-1 } }
  - { at: 20s, for: 35s, fault: link, between: [[broker-2], [broker-3]], latency: 400ms }
  - { at: 30s, for: 20s, fault: pause, target: { node: broker-2 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
