name: 1-04-sarama
description: "A leader is paused for 11s. acks=1"
duration: 38s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [2, 3]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: sarama, zone: a, topic: orders, rate: 30/s, message_size: 200B, keys: uniform,
        config: { Producer.Retry.Max: 10, Producer.Retry.Backoff: 1s, acks: 1, Net.ReadTimeout: 2000ms } }
timeline:
  - { at: 5s, for: 11s, fault: pause, target: { node: broker-2 } }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
