# Rule: A group cannot commit while a leader with a wrong clock rejects the records of its changelog.
name: changelog-meets-wrong-clock
description: "A random cluster under random load and random faults."
seed: 224
duration: 2s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers: { count: 1 }
  brokers:
    per_zone: 2
    config:
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
    liveness_probe: { kill_unless_serving_after: 40s }
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 3ms, jitter: 3ms }
    dns_cache: 5s
  disks: { write_latency: 1ms, sync_latency: 0ns, count: 2, flush: "every 1" }

topics:
  t1:
    partitions: 2
    replication.factor: 4
    config: { min.insync.replicas: 2, message.timestamp.type: LogAppendTime }
  t2: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - name: p1
      zone: b
      topic: t1
      executor: constant-vus
      vus: 1
      think_time: 26ms
      message_size: 32B
      keys: { distribution: uniform, cardinality: 2 }
      tombstones: 5%
      batch_records: 1
      transaction: { every: 111ms, abort: 30% }
  consumers:
    - name: c1
      group: g1
      topic: [t1, t2]
      config: { reconnect.backoff.max.ms: 50, retry.backoff.ms: 10 }
      state: { size: 200kB, restore_rate: 200kB, updates: 10% }

timeline:
  - { at: 1s, fault: clock, target: { follower_of: g1-changelog/0 }, bump: "-30d" }

expect:
  loss: predicted
  minimums: { acked: 0 }
