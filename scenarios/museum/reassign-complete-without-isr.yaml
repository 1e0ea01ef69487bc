# The links of brokers 4 and 6 are too slow to catch up. Broker 2 is alone in the ISR when it loses power, and the old
# replicas, which had everything, have been removed.
name: reassign-complete-without-isr
description: A reassignment ends when one of three new replicas has caught up.
seed: 1
runs: 10
duration: 60s
settle: 30s
known_bugs: [reassign-complete-without-isr]

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 2
    config: { min.insync.replicas: 2 }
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
  - { at: 5s, operator: reassign, partition: orders/0, to: { nodes: [broker-1, broker-3, broker-5] } }
  - { at: 19s, for: 20s, fault: link, between: [[broker-4, broker-6], [broker-1, broker-2, broker-3, broker-5]], bandwidth: 50kbit }
  - { at: 20s, operator: reassign, partition: orders/0, to: { nodes: [broker-2, broker-4, broker-6] } }
  - { at: 23s, for: 10s, fault: power_loss, target: { node: broker-2 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
