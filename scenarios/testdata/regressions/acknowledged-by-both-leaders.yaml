# Rule: A batch that an election brings back, or that survives at a second offset, is not lost.
name: acknowledged-by-both-leaders
description: "Two leaders acknowledge different batches at one offset, and the first of them leads again."
seed: 3
duration: 70s
settle: 30s

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { count: 2, config: { offsets.topic.replication.factor: 2 } }
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us }

topics:
  orders:
    partitions: 2
    replication.factor: 2
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: writer
      count: 3
      spread: zones
      topic: orders
      executor: constant-arrival-rate
      rate: 200/s
      message_size: 200B
      config: { acks: 1, enable.idempotence: false, request.timeout.ms: 2000 }
  consumers:
    - name: reader
      group: readers
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }

timeline:
  - { at: 20s, for: 40s, fault: hold_rpc, api: Fetch, from: { node: broker-2 }, to: { node: broker-1 } }
  - { at: 21s, for: 13s, fault: partition, shape: isolate, target: { node: broker-1 } }
  - { at: 34s, for: 16s, fault: partition, shape: isolate, target: { node: broker-2 } }

expect:
  loss: predicted
  safety: [no_divergent_replicas]
