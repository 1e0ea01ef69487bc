name: 2-06-java
description: "A follower is cut off for 14s, and then wins an unclean election. acks=1"
duration: 41s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [1, 2]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: java, zone: a, topic: orders, rate: 30/s, message_size: 200B, keys: uniform,
        config: { enable.idempotence: false, acks: 1, request.timeout.ms: 2000 } }
timeline:
  - { at: 5s, for: 14s, fault: partition, shape: isolate, target: { node: broker-3 } }
  - { at: 18800ms, for: 20s, fault: kill, target: { node: broker-2 } }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
