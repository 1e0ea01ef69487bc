name: interface
description: A broker and a group that were down catch up through saturated network interfaces.
duration: 100s
cluster:
  zones: 3
  controllers: 3
  brokers: { count: 3, config: { min.insync.replicas: 2 } }
  network: { interface: 48Mbps }
topics:
  orders: { partitions: 12, replication.factor: 3 }
workload:
  producers:
    - { name: shop, count: 3, topic: orders, rate: 4000/s, message_size: 500B }
  consumers:
    - { name: billing, group: billing, count: 3, topic: orders, pauses: [{ at: 10s, for: 25s }], config: { auto.offset.reset: earliest } }
timeline:
  - { at: 10s, for: 25s, fault: kill, target: { node: broker-2 } }
