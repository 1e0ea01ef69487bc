# zone-failure.yaml with a tenth of the load and a shorter outage, so that hundreds of seeds are affordable.
name: zone-failure-quick
description: Zone b loses power for a minute under a light acks=all load, then comes back.
seed: 42
runs: 500                      # seeds 42..541
duration: 3m
known_bugs: []                 # e.g. [elect-trust-unclean-shutdown]

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 2
    # min.insync.replicas here is for __consumer_offsets. With the default of 1 a power loss could lose committed
    # offsets, and no_offset_rewind would not apply.
    # Leadership returns to zone b at the controller's next check, and that stalls writes for a second. With the default
    # of 300 s it would fall outside the fault in some seeds, and after the run in others.
    config:
      unclean.leader.election.enable: false
      broker.session.timeout.ms: 9000
      min.insync.replicas: 2
      leader.imbalance.check.interval.seconds: 15
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us, bandwidth: 5Gbit }
  disks: { write_latency: 200us, flush: os }   # "os": unsynced pages die with the power

topics:
  orders:
    partitions: 24
    replication.factor: 3                      # one replica per zone (rack-aware)
    config: { min.insync.replicas: 2, retention.ms: 86400000 }

workload:
  producers:
    - name: checkout
      count: 6
      spread: zones
      topic: orders
      executor: constant-arrival-rate
      rate: 500/s
      message_size: 1KiB
      keys: { distribution: zipf, cardinality: 10000 }
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
  consumers:
    - name: billing
      group: billing
      count: 6
      topic: orders
      processing_time: 200us
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }

timeline:
  - { at: 1m, for: 1m, fault: zone_outage, target: { zone: b }, mode: power_loss }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  # The returning brokers start and catch up within 15 s, which delays acks=all, and lead again within another 15 s.
  recovery: 40s
  during_fault:
    produce_unavailability: { per_partition: "max<=15s" }
    produce_errors: { count: "==0" }           # client retries must hide the failover
  after_heal:
    in_sync_replicas: { reach: 100%, within: 2m }
    consumer_lag: { reach: baseline, within: 1m }
    preferred_leaders: { reach: 95%, within: 5m }
  thresholds:                                  # outside the fault window
    produce_latency: ["p99<20ms", "p999<100ms"]
    e2e_latency: ["p99<50ms"]
    produce_errors: { count: "==0" }
