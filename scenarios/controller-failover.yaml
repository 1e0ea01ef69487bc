# A controller failover must not affect the data path. Only leader elections and ISR changes wait for the next
# controller.
name: controller-failover
description: The active controller is killed twice and paused once, while a broker goes down and returns.
seed: 1
runs: 100
duration: 210s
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
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }

timeline:
  - { at: 40s, for: 20s, fault: kill, target: active_controller }
  - { at: 80s, for: 20s, fault: kill, target: active_controller }
  - { at: 125s, for: 30s, fault: kill, target: { leader_of: orders/0 } }
  - { at: 127s, for: 20s, fault: pause, target: active_controller }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  during_fault:
    produce_unavailability: { per_partition: "max<=20s" }
    produce_errors: { count: "==0" }
    admin_unavailability: "max<=8s"  # quorum fetch timeout 2 s, an election, a request.timeout.ms of 2 s to find it
  after_heal:
    in_sync_replicas: { reach: 100%, within: 90s }
    consumer_lag: { reach: baseline, within: 90s }
  thresholds:
    produce_errors: { count: "==0" }
    produce_latency: ["p99<100ms"]
  minimums: { acked: 18000, elections: 1 }
