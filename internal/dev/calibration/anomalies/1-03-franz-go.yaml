name: 1-03-franz-go
description: "A leader's responses are lost for 6s, and then the connections break. acks=1"
duration: 33s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [2, 3]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: franz-go, zone: a, topic: orders, rate: 10/s, message_size: 200B, keys: uniform,
        config: { DisableIdempotentWrite: true, ProduceRequestTimeout: 1s, acks: 1, RequestTimeoutOverhead: 2000ms } }
timeline:
  - { at: 5s, for: 6s, fault: partition, between: [[broker-2], [shop]], direction: from }
  - { at: 10800ms, fault: reset_connections, target: { clients: shop } }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
