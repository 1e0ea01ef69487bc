# Brokers 1 and 2 are cut off one after the other, so that broker 3 is alone in the ISR
# when it loses power. The other two have everything that was acknowledged.
name: elect-trust-unclean-shutdown
description: The last ISR member loses its unsynced writes and is elected anyway.
seed: 1
runs: 10
duration: 60s
settle: 30s
known_bugs: [elect-trust-unclean-shutdown]

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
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
  - { at: 10s, for: 30s, fault: partition, between: [[broker-1], [broker-2, broker-3, controller-1, controller-2, controller-3]] }
  - { at: 15s, for: 20s, fault: partition, between: [[broker-2], [broker-3, controller-1, controller-2, controller-3]] }
  - { at: 30s, for: 5s, fault: power_loss, target: { node: broker-3 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
