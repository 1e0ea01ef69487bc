name: gone-before-its-first-write
description: "A new partition lies on a broker that never returns, so the final read cannot reach it."
seed: 294195
duration: 2s
settle: 75s

cluster:
  zones: [a]
  controllers: { nodes: [a] }
  brokers: { count: 2 }
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 1ms, jitter: 4ms, bandwidth: 1Gbit }
    dns_cache: 5s
  disks: { count: 2 }
  offsets_history: { size: 100MB }
  transactions_history: { size: 100MB }

topics:
  t1: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - { name: p1, topic: t1, executor: shared-iterations, records: 1, message_size: 32B, batch_records: 1 }

timeline:
  - { at: 1s, operator: recreate_topic, gap: 5s, topic: t1, partitions: 3 }
  - { at: 1s, fault: kill, target: { node: broker-1 } }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 1 }

checks:
  porcupine: 100%
