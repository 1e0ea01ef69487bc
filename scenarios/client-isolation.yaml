# The cluster stays healthy. One consumer is paused for longer than its session and commits when it resumes, and one
# producer's packets are dropped.
name: client-isolation
description: A consumer is paused and removed from its group; a producer is cut off from the whole cluster.
seed: 1
runs: 100
duration: 180s
settle: 30s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 2
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us, bandwidth: 5Gbit }
  disks: { write_latency: 200us }

topics:
  orders:
    partitions: 12
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: checkout
      count: 3
      spread: zones
      topic: orders
      executor: constant-arrival-rate
      rate: 120/s
      message_size: 512B
      keys: { distribution: zipf, cardinality: 10000 }
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
  consumers:
    - name: billing
      group: billing
      count: 3
      topic: orders
      processing_time: 200us
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000, session.timeout.ms: 10000 }

timeline:
  - { at: 30s, for: 25s, fault: pause, target: { clients: billing-1 } }
  - { at: 75s, for: 30s, fault: partition, shape: isolate, target: { clients: checkout-2 } }
  - { at: 120s, fault: reset_connections, target: { clients: [checkout, billing] } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind, single_owner]
  during_fault:
    produce_errors: { count: "==0" }
  after_heal:
    consumer_lag: { reach: baseline, within: 60s }
  # For up to eight seconds after the heal, the producer is still waiting for a TCP retransmission or for
  # request.timeout.ms. The records delayed in that time belong to the fault.
  recovery: 20s
  thresholds:
    produce_errors: { count: "==0" }
    produce_latency: ["p99<50ms"]
  minimums: { acked: 20000, rebalances: 2 }
