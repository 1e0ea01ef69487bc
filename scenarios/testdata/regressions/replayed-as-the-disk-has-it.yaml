# Rule: A coordinator verifies the CRC of each batch that it loads. A damaged shard serves no requests until another
# replica leads it.
name: replayed-as-the-disk-has-it
description: Bits flip in the log of a coordinator, which then loads it.
seed: 55
duration: 70s
settle: 20s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers:
    per_zone: 1
  brokers:
    per_zone: 1
    config:
      offsets.topic.num.partitions: 3
      transaction.state.log.num.partitions: 3
  network:
    same_zone:
      latency: 250us
    cross_zone:
      latency: 1ms
topics:
  jobs:
    partitions: 1
    replication.factor: 2
    config:
      segment.ms: 3000
  copies:
    partitions: 1
    replication.factor: 1
    config:
      segment.ms: 3000
  plain:
    partitions: 1
    replication.factor: 3
    config:
      segment.ms: 3000
  dead:
    partitions: 1
    replication.factor: 3
    config:
      min.insync.replicas: 1
      segment.bytes: 1048576
      segment.ms: 600000
workload:
  producers:
    -
      name: tx
      count: 2
      topic: jobs
      executor: constant-arrival-rate
      rate: 10/s
      message_size: 32B
      transaction:
        every: 500ms
        abort: 20%
      config:
        compression.type: gzip
    -
      name: pl
      topic: plain
      executor: constant-arrival-rate
      rate: 5/s
      message_size: 32B
      config:
        acks: 1
        enable.idempotence: false
        compression.type: snappy
  consumers:
    -
      name: c
      group: copiers
      count: 2
      topic: [jobs]
      copy_to: copies
      config:
        auto.offset.reset: earliest
        enable.auto.commit: false
        isolation.level: read_committed
    -
      name: r
      group: readers
      count: 2
      topic: [plain, copies]
      config:
        auto.offset.reset: earliest
        enable.auto.commit: false
        isolation.level: read_committed
    -
      name: k
      group: k848
      count: 2
      topic: [plain]
      start_at: 25s
      config:
        auto.offset.reset: earliest
        group.protocol: consumer
timeline:
  -
    at: 10s
    fault: disk
    target: brokers
    bitflip: 200
  -
    at: 11s
    operator: restart
    target: one
expect:
  loss: predicted
  minimums:
    faults: 1
