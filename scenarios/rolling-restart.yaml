name: rolling-restart
description: Every broker is restarted in turn, each after the last one is in sync again.
seed: 1
runs: 100
duration: 150s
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
      instance_ids: true
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }

timeline:
  - { at: 30s, operator: rolling_restart, target: brokers, gap: 5s }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  during_fault:
    # A controlled shutdown moves leadership. Clients then need a metadata refresh after retry.backoff.ms (100 ms), and
    # another if the first was stale.
    produce_unavailability: { per_partition: "max<=2s" }
    under_min_isr_time: "max==0s"
    produce_errors: { count: "==0" }
  thresholds:
    produce_errors: { count: "==0" }
    under_min_isr_time: "max==0s"
  minimums: { acked: 12000, elections: 6 }
