# Brokers reach every controller, but the controllers lose contact with each other one by one. The old leader gets the
# brokers' heartbeats but can commit nothing, while the newly elected one gets no heartbeats.
name: raft-no-check-quorum
description: A controller that has lost its quorum stays active and keeps the brokers.
seed: 1
runs: 10
duration: 180s
settle: 30s
known_bugs: [raft-no-check-quorum]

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
  - { at: 10s, for: 40s, fault: partition, between: [[controller-1], [controller-2, controller-3]] }
  - { at: 15s, for: 35s, fault: kill, target: { node: broker-1 } }
  - { at: 70s, for: 40s, fault: partition, between: [[controller-2], [controller-1, controller-3]] }
  - { at: 75s, for: 35s, fault: kill, target: { node: broker-2 } }
  - { at: 130s, for: 40s, fault: partition, between: [[controller-3], [controller-1, controller-2]] }
  - { at: 135s, for: 35s, fault: kill, target: { node: broker-3 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  during_fault:
    produce_unavailability: { per_partition: "max<=25s" }
