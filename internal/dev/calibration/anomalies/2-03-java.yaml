name: 2-03-java
description: "A leader's responses are lost for 8s, and then the connections break. acks=1"
duration: 35s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [1, 2]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: java, zone: a, topic: orders, rate: 10/s, message_size: 200B, keys: uniform,
        config: { enable.idempotence: false, acks: 1, request.timeout.ms: 2000 } }
timeline:
  - { at: 5s, for: 8s, fault: partition, between: [[broker-2], [shop]], direction: from }
  - { at: 12800ms, fault: reset_connections, target: { clients: shop } }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
