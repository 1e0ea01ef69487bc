name: remote-read-below-min-bytes
description: "The last record of a partition is only in the object store, and is smaller than the consumer's fetch.min.bytes."
seed: 210
duration: 42s
settle: 75s

cluster:
  zones: [a]
  controllers: { nodes: [a] }
  brokers:
    count: 4
    config:
      log.retention.check.interval.ms: 5000
      replica.high.watermark.checkpoint.interval.ms: 1000
      remote.log.storage.system.enable: true
      remote.log.manager.task.interval.ms: 4000
      remote.fetch.max.wait.ms: 2000
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 8ms, bandwidth: 1Gbit }
    interface: 100Mbit
    dns_cache: 5s
  disks:
    write_latency: 1ms
    sync_latency: 0ns
    queue_depth: 1
    capacity: 1TiB
    flush: "every 1"
  object_store: { upload_latency: 10ms, timeout: 3s }

topics:
  t1:
    partitions: 5
    replication.factor: 2
    config:
      min.insync.replicas: 2
      remote.storage.enable: true
      segment.ms: 2000
      local.retention.ms: 1000
    history: { size: 400kB, message_size: 1kB, age: 7s }

workload:
  producers:
    - name: p1
      zone: a
      topic: t1
      executor: ramping-arrival-rate
      rate: 60/s
      stages:
        - { duration: 2s, target: 1/s }
        - { duration: 20s, target: 0/s }
      message_size: 32B
      keys: { distribution: uniform, cardinality: 400 }
      tombstones: 40%
      batch_records: 1
  consumers:
    - { name: c2, group: g2, topic: [t1], start_at: 4s, config: { auto.offset.reset: earliest, fetch.min.bytes: 2000 } }

expect:
  loss: predicted
  minimums: { acked: 0 }
