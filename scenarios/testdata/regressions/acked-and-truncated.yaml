# Rule: An acks=1 response can arrive after its leader has truncated the record, which breaks no invariant.
name: acked-and-truncated
description: "All brokers stand still; a leader wakes up, acknowledges with acks=1, finds its successor and truncates before the answer arrives."
seed: 4294967295
duration: 23s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers:
    nodes: [b]
  brokers:
    count: 7
  network:
    same_zone:
      latency: 300us
      jitter: 2ms
    cross_zone:
      latency: 21ms
      jitter: 14ms
      bandwidth: 20Mbit
  disks:
    write_latency: 1ms
    sync_latency: 0ns
    flush: "every 20"
topics:
  t1:
    partitions: 5
    replication.factor: 4
    config:
      min.insync.replicas: 4
workload:
  producers:
    -
      name: p1
      topic: t1
      executor: ramping-arrival-rate
      rate: 168/s
      stages:
        -
          duration: 2s
          target: 1/s
        -
          duration: 1s
          target: 61/s
        -
          duration: 2s
          target: 5/s
      message_size: 32B
      keys:
        distribution: zipf
        cardinality: 875
      batch_records: 1
      config:
        acks: 1
        compression.type: gzip
timeline:
  -
    at: 3028ms
    for: 16687ms
    fault: pause
    target: brokers
expect:
  loss: predicted
  minimums:
    acked: 0
    faults: 1
checks:
  porcupine: 100%
