# Rule: The batch builder must fill a buffer of exactly the batch's size without reallocating it.
name: coordinator-batch-left-its-buffer
description: "Ten offsets in one commit: a batch of exactly the size of its buffer."
seed: 1
duration: 2s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [b, d, e]
  controllers:
    nodes: [e]
  brokers:
    per_zone: 1
    config:
      offsets.topic.num.partitions: 1
  network:
    same_zone:
      latency: 300us
    cross_zone:
      latency: 9ms
      jitter: 7ms
      bandwidth: 20Mbit
  disks:
    write_latency: 1ms
    sync_latency: 10ms
    flush: "every 20"
topics:
  t1:
    partitions: 6
    replication.factor: 1
  t2:
    partitions: 4
    replication.factor: 1
workload:
  producers:
    -
      name: p1
      zone: b
      topic: t2
      executor: shared-iterations
      records: 1
      message_size: 32B
      keys:
        distribution: sequential
        cardinality: 444
      batch_records: 7
  consumers:
    -
      name: c1
      group: g1
      topic: [t1, t2]
    -
      name: c2
      group: g2
      zone: d
      topic: [t1]
      processing_time: 100us
      instance_ids: true
expect:
  loss: predicted
  minimums:
    acked: 0
