name: acks-1-loss
description: A leader that is cut off from the other nodes goes on acknowledging with acks=1.
duration: 35s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: { offsets.topic.num.partitions: 3 }
topics:
  orders: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - name: shop
      topic: orders
      executor: constant-arrival-rate
      rate: 30/s
      message_size: 256B
      keys: { distribution: uniform }
      config: { acks: 1 }
  consumers:
    - name: billing
      group: billing
      count: 2
      topic: orders
      config: { auto.offset.reset: earliest }
timeline:
  - { at: 4s, for: 18s, fault: partition, between: [[broker-3], [broker-1, broker-2, controller-1]] }
expect:
  loss: some
