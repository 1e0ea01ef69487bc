name: 1-10-kafkajs
description: "A leader is paused for 14s. acks=1"
duration: 41s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [1, 2]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: kafkajs, zone: a, topic: orders, rate: 10/s, message_size: 200B, keys: uniform,
        config: { retry.retries: 8, acks: 1, requestTimeout: 2000 } }
timeline:
  - { at: 5s, for: 14s, fault: pause, target: { node: broker-2 } }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
