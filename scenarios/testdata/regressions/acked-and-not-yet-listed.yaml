# Rule: A reset by time falls back to the high watermark if no committed record is recent enough, as Kafka's tool does.
name: acked-and-not-yet-listed
description: A group is reset to a time while older records, acknowledged with acks=1, are above the high watermark.
seed: 8302
duration: 16s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers:
    nodes: [c, a, a]
  brokers:
    count: 5
  network:
    same_zone:
      latency: 300us
    cross_zone:
      latency: 4ms
      jitter: 7ms
    interface: 100Mbit
  disks:
    flush: before_ack
topics:
  t1:
    partitions: 1
    replication.factor: 1
  t2:
    partitions: 1
    replication.factor: 4
quotas:
  -
    client: c3
    consumer_byte_rate: 20kB
workload:
  producers:
    -
      name: p1
      topic: t2
      executor: constant-arrival-rate
      rate: 7/s
      message_size: 32B
      keys:
        distribution: uniform
        cardinality: 4
      tombstones: 5%
      batch_records: 1
      config:
        acks: 1
  consumers:
    -
      name: c2
      group: g2
      topic: [t1, t2]
      processing_time: 100us
      pauses:
        -
          at: 4235ms
          for: 9705ms
      racks: true
    -
      name: c3
      group: g3
      zone: b
      topic: [t2]
      processing_time: 100us
      racks: true
timeline:
  -
    at: 3053ms
    for: 880ms
    fault: link
    between: [[broker-1, controller-1, controller-3], [broker-2, broker-3, broker-4, controller-2]]
    latency: 461ms
    jitter: 232ms
    corrupt: 2%
    bandwidth: 100kbit
  -
    at: 4235ms
    operator: reset_offsets
    group: g2
    by_duration: 1060ms
expect:
  loss: predicted
  minimums:
    acked: 0
    faults: 1
checks:
  porcupine: 100%
