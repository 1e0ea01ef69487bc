# Every verb, target, executor and key that the vocabulary has, in legal use.
name: everything
description: "Quotes: 'single', \"double\", ünïcode, # no comment."
seed: 0xff
runs: 3
duration: 1h
settle: 2m
cluster:
  zones: [a, b, c]
  controllers: { nodes: [a, a, b, c, c] }
  brokers: { count: 7, config: { log.retention.hours: 1, group.max.size: 10 } }
  network:
    same_zone: { latency: 0.3ms, p99: 2ms }
    cross_zone: { latency: 2ms, jitter: 1ms, bandwidth: 2.5Gbit, loss: 0.01% }
    links:
      - { between: [a, c], link: { measured: [10ms, 10ms, 12ms] } }
      - { between: [b, b], link: { bandwidth: 1Gbit } }
    interface: 10Gbit
  disks: { write_latency: 50us, sync_latency: 1ms, read_latency: 2ms, bandwidth: 100MiB, capacity: 10GiB, flush: every 100 }
topics:
  orders: { partitions: 4, replication.factor: 3, config: { min.insync.replicas: 2, cleanup.policy: [delete] } }
  Other.topic_1: { partitions: 1, replication.factor: 2 }
quotas:
  - { client: p1, producer_byte_rate: 1MB }
  - { client: <default>, producer_byte_rate: 1GiB, consumer_byte_rate: 1.5GB, controller_mutation_rate: 100 }
groups:
  g3: { config: { share.auto.offset.reset: earliest, share.record.lock.duration.ms: 15000 } }
workload:
  producers:
    - { name: p1, topic: orders, zone: a, executor: constant-arrival-rate, rate: 90/m, for: 10m, start_at: 1m, transaction: { every: 100ms, abort: 2.5% } }
    - name: p2
      topic: orders
      executor: ramping-arrival-rate
      rate: 0/s
      stages: [{ duration: 1m, target: 100/s }, { duration: 2m, target: 10/h }]
      keys: { distribution: zipf, exponent: 1.07 }
    - { name: p3, topic: Other.topic_1, executor: constant-vus, vus: 4, think_time: 10ms, keys: { distribution: hot, share: 12.5% } }
    - { name: p4, topic: orders, executor: shared-iterations, records: 1000, tombstones: 12.5%, batch_records: 7, keys: { distribution: sequential, cardinality: 5 }, config: { acks: 0 } }
  consumers:
    - name: c1
      group: g1
      topic: [orders, Other.topic_1]
      start_at: 10s
      stop_at: 50m
      pauses: [{ at: 1m, for: 1m }, { at: 5m, for: 10s }]
      instance_ids: true
      on_poison_pill: skip
      config:
        partition.assignment.strategy:
          - org.apache.kafka.clients.consumer.StickyAssignor
          - org.apache.kafka.clients.consumer.RoundRobinAssignor
    - { name: c2, group: g2, topic: Other.topic_1, copy_to: orders, config: { auto.offset.reset: earliest, enable.auto.commit: false } }
    - { name: c3, group: g3, share: true, count: 2, topic: orders, processing_time: 10ms, release: 2.5%, reject: 0.1%, renew: true, config: { share.acquire.mode: record_limit } }
timeline:
  - { at: 1m, for: 10s, fault: zone_outage, target: { zone: b }, mode: network }
  - { at: 2m, fault: kill, target: { random: 2 }, restart_after: 3s }
  - { at: 3m, for: 1s, fault: kill, target: { nodes: [broker-1, controller-2] } }
  - { at: 4m, for: 1s, fault: pause, target: { role: "follower_of: orders/3" } }
  - { at: 5m, for: 1s, fault: pause, target: { role: active_controller } }
  - { at: 6m, fault: power_loss, target: minority }
  - { at: 7m, for: 1m, fault: partition, between: [[a, broker-2], [c]], direction: from }
  - { at: 9m, for: 1m, fault: partition, shape: majorities-ring }
  - { at: 11m, for: 1m, fault: partition, shape: isolate, target: { coordinator_of: g1 }, direction: to }
  - { at: 13m, for: 1m, fault: link, zones: [a, b], latency: 20ms, jitter: 5ms, loss: 1%, duplicate: 0.1%, reorder: 0.0001%, bandwidth: 10Mbit }
  - { at: 13m, for: 1m, fault: link, between: [[broker-1], [broker-2, broker-7]], loss: 100% }
  - { at: 14m, fault: poison_pill, partition: orders/1 }
  - { at: 15m, fault: reset_connections, target: primaries }
  - { at: 16m, for: 5s, fault: hold_rpc, api: AlterPartition, from: { leader_of: orders/0 }, to: active_controller }
  - { at: 17m, for: 5s, fault: disk, target: one, latency: 50ms, error: 5% }
  - { at: 18m, fault: disk, target: { node: broker-2 }, bitflip: 3, truncate: 4KiB }
  - { at: 19m, fault: clock, target: all, bump: -5m }
  - { at: 20m, for: 10s, fault: clock, target: controllers, strobe: 200ms, period: 10ms }
  - { at: 20m30s, for: 10s, fault: dns, target: { zone: a }, fail: true }
  - { at: 20m45s, fault: dns, target: { node: broker-2 }, change_ip: true }
  - { at: 20m50s, for: 5s, fault: stress, target: one, cpu: 99.5% }
  - { at: 20m55s, for: 2s, fault: link, zones: [a, b], corrupt: 0.5% }
  - { at: 21m, operator: rolling_restart, gap: 1s }
  - { at: 30m, operator: move_leader, partition: orders/2, to: { node: broker-4 } }
  - { at: 30m30s, operator: add_brokers, zones: [a, a] }
  - { at: 30m45s, operator: decommission, target: { node: broker-3 } }
  - { at: 30m40s, for: 20s, fault: kill, target: { node: broker-2 } }
  - { at: 30m50s, operator: restore_backup, target: { node: broker-2 }, age: 5m }
  - { at: 31m, operator: add_partitions, topic: orders, partitions: 100 }
  - { at: 32m, operator: alter_config, topic: orders, config: { min.insync.replicas: 2 } }
  - { at: 55m, operator: reset_offsets, group: g1, by_duration: 10m }
  - { at: 55m, operator: reset_offsets, group: g1, topic: orders, to_earliest: true }
  - { at: 55m, operator: reset_offsets, group: g1, partition: orders/1, shift_by: -5 }
  - { at: 32m, operator: alter_quota, quota: { client: c1, consumer_byte_rate: 100kB } }
  - { at: 33m, operator: alter_quota, quota: { client: p1 } }
  - { at: 32m, for: 10s, operator: admin_storm, rate: 90/m, partitions: 3, names: 7 }
expect:
  safety: [no_divergent_replicas, all_read]
  loss: some
  during_fault:
    produce_latency: { per_partition: ["p99<1s", "max <= 10s"] }
    consumer_lag: { per_partition: "max<1000", total: "max<5000" }
  after_heal: { stable_groups: { reach: 99.5%, within: 1m }, produce_latency: { reach: baseline, within: 2m } }
  thresholds: { duplicate_ratio: "<=0.1%", cross_zone_bytes: { total: "<10GiB" }, isr_shrinks: "!=3" }
  minimums: { acked: 1, delivered: 2, faults: 3, elections: 4, rebalances: 5 }
checks: { porcupine: 100%, window: 64, sweep_every: 1000 }
