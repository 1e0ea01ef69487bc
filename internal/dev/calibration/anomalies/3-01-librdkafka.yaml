name: 3-01-librdkafka
description: "A leader cannot reach its followers for 8s, and is then killed. acks=1"
duration: 35s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [1, 2]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: librdkafka, zone: a, topic: orders, rate: 30/s, message_size: 200B, keys: uniform,
        config: { acks: 1, socket.timeout.ms: 4000 } }
timeline:
  - { at: 5s, for: 8s, fault: partition, between: [[broker-2], [broker-1, broker-3]] }
  - { at: 12800ms, for: 14s, fault: kill, target: { node: broker-2 } }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
