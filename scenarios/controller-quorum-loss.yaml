# Leaders keep serving without a controller. When a follower dies, acks=all writes must stall, because only a controller
# can remove it from the ISR.
name: controller-quorum-loss
description: Two of three controllers are down for two minutes; a broker dies in that time.
seed: 1
runs: 100
duration: 5m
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
      config: { acks: all, enable.idempotence: true, delivery.timeout.ms: 240000 }
  consumers:
    - name: billing
      group: billing
      count: 3
      topic: orders
      processing_time: 200us
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }

timeline:
  - { at: 30s, for: 2m, fault: kill, target: { nodes: [controller-1, controller-2] } }
  - { at: 90s, for: 90s, fault: kill, target: { node: broker-5 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  during_fault:
    produce_errors: { count: "==0" }
    admin_unavailability: "max<=135s"  # the two minutes without a quorum, and its return within 15 s
  after_heal:
    in_sync_replicas: { reach: 100%, within: 90s }
    consumer_lag: { reach: baseline, within: 90s }
    online_partitions: { reach: 100%, within: 30s }
  thresholds:
    admin_unavailability: "max<=15s"
    produce_errors: { count: "==0" }
    produce_latency: ["p99<100ms"]
  minimums: { acked: 20000 }
