name: end-offset-of-the-deleted-topic
description: "A broker with old metadata responds to ListOffsets from the deleted topic of the same name."
seed: 5
duration: 14s
settle: 75s

cluster:
  zones: [a, b, c, d]
  controllers: { count: 3 }
  brokers: { per_zone: 1 }
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 8ms, jitter: 15ms, bandwidth: 1Gbit }
    dns_cache: 0ns
  disks: { write_latency: 1ms, sync_latency: 10ms, queue_depth: 1, flush: "every 1" }

topics:
  t1:
    partitions: 3
    replication.factor: 2
    config: { min.insync.replicas: 4, segment.jitter.ms: 1500 }

quotas:
  - { client: p1, producer_byte_rate: 500kB }

workload:
  producers:
    - name: p1
      count: 3
      topic: t1
      executor: shared-iterations
      records: 3
      message_size: 32B
      keys: { distribution: uniform, cardinality: 964 }
      batch_records: 1
      config: { partitioner.ignore.keys: true }

timeline:
  - { at: 3022ms, operator: recreate_topic, gap: 5s, topic: t1, partitions: 8 }
  - at: 3026ms
    for: 9s
    fault: link
    between: [[broker-1], [broker-2, broker-3, broker-4, controller-2, controller-3]]
    latency: 1s
  - { at: 3258ms, fault: reset_connections, target: { node: broker-1 } }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 2 }
