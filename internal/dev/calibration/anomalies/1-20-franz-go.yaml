name: 1-20-franz-go
description: "Only the clients can reach a leader for 19s. acks=1"
duration: 46s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [2, 3]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: franz-go, zone: a, topic: orders, rate: 100/s, message_size: 200B, keys: uniform,
        config: { DisableIdempotentWrite: true, ProduceRequestTimeout: 1s, acks: 1, RequestTimeoutOverhead: 4000ms } }
timeline:
  - { at: 5s, for: 19s, fault: partition, between: [[broker-2], [broker-1, broker-3, controller-1]] }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
