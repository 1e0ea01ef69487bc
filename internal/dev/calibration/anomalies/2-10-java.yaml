name: 2-10-java
description: "A leader is paused for 13s. acks=1"
duration: 40s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [1, 2]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: java, zone: a, topic: orders, rate: 10/s, message_size: 200B, keys: uniform,
        config: { enable.idempotence: false, acks: 1, request.timeout.ms: 4000 } }
timeline:
  - { at: 5s, for: 13s, fault: pause, target: { node: broker-2 } }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
