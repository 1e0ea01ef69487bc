name: copies-to-nobody
description: "The only broker that a copier's producer knows is decommissioned, while its consumer has found the new one."
seed: 3
duration: 11s
settle: 75s

cluster:
  zones: [a, b]
  controllers: { count: 1 }
  brokers:
    nodes: [a]
    config:
      offsets.topic.replication.factor: 1
      transaction.state.log.replication.factor: 1
      transaction.state.log.min.isr: 1
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 27ms, jitter: 20ms, bandwidth: 1Gbit }
    interface: 100Mbit
    flow: 100Mbit
    dns_cache: 0ns
  disks: { write_latency: 1ms }

topics:
  t1: { partitions: 1, replication.factor: 1 }
  t2: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - name: p1
      zone: b
      topic: t1
      executor: constant-vus
      vus: 1
      think_time: 97ms
      message_size: 32B
      keys: { distribution: hot, cardinality: 48 }
      tombstones: 40%
  consumers:
    - { name: c1, group: g1, topic: [t1], copy_to: t2, start_at: 9s }

timeline:
  - { at: 3s, operator: add_brokers, zones: [a] }
  - { at: 3s, operator: decommission, target: { node: broker-1 } }

expect:
  loss: predicted
  minimums: { acked: 0 }
