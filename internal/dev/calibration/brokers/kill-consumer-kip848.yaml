name: kill-consumer-kip848
description: A member of a group with the consumer protocol that commits every second is killed.
duration: 32s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: { offsets.topic.num.partitions: 3, group.consumer.session.timeout.ms: 10000, group.consumer.min.session.timeout.ms: 10000 }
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
  consumers:
    - name: billing
      group: billing
      count: 2
      topic: orders
      config: { auto.offset.reset: earliest, auto.commit.interval.ms: 1000, group.protocol: consumer }
timeline:
  - { at: 9s, for: 20s, fault: kill, target: { clients: billing-1 } }
