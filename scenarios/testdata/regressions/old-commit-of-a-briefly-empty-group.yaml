name: old-commit-of-a-briefly-empty-group
description: "A consumer-protocol group is empty for less than the retention, but its last commit is older."
seed: 0
duration: 52s
settle: 75s

cluster:
  zones: [a, b, c, d, e]
  controllers: { count: 1 }
  brokers:
    nodes: [a, c, d, b, d, a, b, e, a]
    config: { offsets.retention.minutes: 1, offsets.retention.check.interval.ms: 5000 }
    stop_time: 1174ms
    termination_grace_period: 2s
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 8ms, p99: 19ms, bandwidth: 1Gbit }
    flow: 100Mbit
    idle_timeout: 9s
    dns_cache: 0ns
  disks: { write_latency: 0ns, sync_latency: 0ns, queue_depth: 1, flush: "every 20" }

topics:
  t1: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - name: p1
      topic: t1
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        - { duration: 10s, target: 89/s }
      message_size: 32B
      keys: { distribution: zipf, cardinality: 13 }
      tombstones: 5%
      batch_records: 7
  consumers:
    - name: c2
      group: g2
      topic: [t1]
      instance_ids: true
      racks: true
      config:
        group.protocol: consumer
        enable.auto.commit: false
        max.poll.interval.ms: 15000

timeline:
  - { at: 1s, for: 49971ms, fault: slow_application, target: { clients: c2 }, processing_time: 1s }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 1 }
