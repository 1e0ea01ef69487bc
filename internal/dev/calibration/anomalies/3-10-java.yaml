name: 3-10-java
description: "A leader is paused for 10s. acks=1"
duration: 37s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [2, 3]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: java, zone: a, topic: orders, rate: 100/s, message_size: 200B, keys: uniform,
        config: { enable.idempotence: false, acks: 1, request.timeout.ms: 2000 } }
timeline:
  - { at: 5s, for: 10s, fault: pause, target: { node: broker-2 } }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
