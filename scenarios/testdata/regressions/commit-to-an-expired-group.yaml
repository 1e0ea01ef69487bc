# Rule: A commit of a consumer that has left creates an expired group again, which then starts at its first generation.
name: commit-to-an-expired-group
description: "A consumer is cut off for longer than the retention of its offsets, and commits before it joins again."
seed: 5
duration: 19s
settle: 75s

cluster:
  zones: [a]
  controllers: { count: 1 }
  brokers:
    count: 3
    config:
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 6000
      offsets.retention.minutes: 1
      offsets.retention.check.interval.ms: 5000
      remote.log.storage.system.enable: true
    liveness_probe: { kill_unless_serving_after: 22s }
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 4ms, bandwidth: 1Gbit }
    interface: 100Mbit
    flow: 100Mbit
    idle_timeout: 16s
    dns_cache: 0ns
  disks: { write_latency: 1ms, queue_depth: 1, count: 2, flush: before_ack }
  object_store: { timeout: 3s }

topics:
  t1: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - name: p1
      topic: t1
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        - { duration: 2s, target: 61/s }
      message_size: 32B
      keys: { distribution: sequential, cardinality: 8 }
      tombstones: 5%
      transaction: { every: 7ms }
  consumers:
    - name: c2
      group: g2
      topic: [t1]
      pauses:
        - { at: 10s, for: 6833ms }
      instance_ids: true
      racks: true
      config:
        group.protocol: consumer
        enable.auto.commit: false
        max.poll.interval.ms: 8000
      sink: { flush_every: 2s, flush_records: 1000, flush_time: 10ms }

timeline:
  - { at: 17450ms, fault: dns, target: primaries, change_ip: true }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 1 }
