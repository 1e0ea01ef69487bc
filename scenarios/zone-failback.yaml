# The outage is only the setup. This scenario checks the catch-up traffic and the return of leadership.
name: zone-failback
description: Zone b is lost and returns with cold disks; its return must not cause a second outage.
seed: 1
runs: 100
duration: 4m
settle: 30s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 2
    config: { leader.imbalance.check.interval.seconds: 60, min.insync.replicas: 2 }
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us, bandwidth: 5Gbit }
  disks: { write_latency: 200us, read_latency: 2ms, bandwidth: 200MiB }

topics:
  orders:
    partitions: 24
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
      message_size: 1KiB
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
  - { at: 40s, for: 80s, fault: zone_outage, target: { zone: b }, mode: power_loss }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  during_fault:
    produce_unavailability: { per_partition: "max<=15s" }
    produce_errors: { count: "==0" }
  after_heal:
    in_sync_replicas: { reach: 100%, within: 90s }
    consumer_lag: { reach: baseline, within: 90s }
    preferred_leaders: { reach: 95%, within: 3m }
  thresholds:
    produce_latency: ["p99<100ms"]
    produce_unavailability: { per_partition: "max<=2s" }
  minimums: { acked: 18000, elections: 1 }
