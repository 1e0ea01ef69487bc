name: idle-group-without-a-broker
description: "The only bootstrap server is decommissioned before a group with nothing to read has joined."
seed: 151733783
duration: 14s
settle: 75s

cluster:
  zones: [a]
  controllers: { count: 1 }
  brokers: { count: 1, config: { offsets.topic.replication.factor: 1 } }
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 29ms, jitter: 15ms }
    interface: 100Mbit
  disks: { write_latency: 1ms, sync_latency: 0ns, count: 2 }

topics:
  t1: { partitions: 1, replication.factor: 1 }
  t2: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - name: p1
      zone: a
      topic: t1
      executor: constant-arrival-rate
      rate: 1/s
      message_size: 32B
      keys: { distribution: hot, cardinality: 1 }
      batch_records: 1
      config: { request.timeout.ms: 3000, delivery.timeout.ms: 4000 }
  consumers:
    - { name: c1, group: g1, zone: a, topic: [t2], processing_time: 100us, start_at: 11s }

timeline:
  - { at: 1s, operator: add_brokers, zones: [a] }
  - { at: 1s, operator: decommission, target: { node: broker-1 } }
  - { at: 1s, for: 100ms, fault: zone_outage, target: { zone: a } }

expect:
  loss: predicted
  after_heal: { stable_groups: { reach: 100%, within: 70s } }
  minimums: { acked: 0, faults: 1 }
