# The only broker restarts within its session at the controller, which lasts longer than a consumer's session.
name: short-session
duration: 40s
cluster:
  zones: [a]
  controllers: 1
  brokers:
    count: 1
    config: { broker.session.timeout.ms: 15000, offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1 }
topics:
  orders: { partitions: 2, replication.factor: 1 }
workload:
  producers:
    - { name: shop, topic: orders, rate: 20/s }
  consumers:
    - { name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest, session.timeout.ms: 6000 } }
timeline:
  - { at: 12s, for: 1s, fault: kill, target: { node: broker-1 } }
