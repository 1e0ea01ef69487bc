name: tiny
description: One broker takes a little load.
duration: 3s
settle: 5s
cluster:
  zones: [a]
  controllers:
    per_zone: 1
  brokers:
    per_zone: 1
    config:
      offsets.topic.replication.factor: 1
topics:
  orders:
    partitions: 2
    replication.factor: 1
    config:
      retention.ms: 604800000
workload:
  producers:
    - name: shop
      topic: orders
      executor: constant-arrival-rate
      rate: 1000/s
      message_size: 100B
      config:
        acks: all
        enable.idempotence: true
        batch.size: 16384
expect:
  thresholds:
    produce_latency: "p(99)<50ms"
