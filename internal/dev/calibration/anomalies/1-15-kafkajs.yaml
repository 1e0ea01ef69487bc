name: 1-15-kafkajs
description: "A leader's responses are lost for 7s, and then the connections break. acks=all"
duration: 34s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [2, 3]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: kafkajs, zone: a, topic: orders, rate: 30/s, message_size: 200B, keys: uniform,
        config: { retry.retries: 8, acks: all, requestTimeout: 4000 } }
timeline:
  - { at: 5s, for: 7s, fault: partition, between: [[broker-2], [shop]], direction: from }
  - { at: 11800ms, fault: reset_connections, target: { clients: shop } }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
