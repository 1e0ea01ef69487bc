name: 3-07-sarama
description: "A leader cannot reach its followers for 2s, and is then killed. acks=1"
duration: 29s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [2, 3]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: sarama, zone: a, topic: orders, rate: 10/s, message_size: 200B, keys: uniform,
        config: { Producer.Retry.Max: 10, Producer.Retry.Backoff: 1s, acks: 1, Net.ReadTimeout: 2000ms } }
timeline:
  - { at: 5s, for: 2s, fault: partition, between: [[broker-2], [broker-1, broker-3]] }
  - { at: 6800ms, for: 14s, fault: kill, target: { node: broker-2 } }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
