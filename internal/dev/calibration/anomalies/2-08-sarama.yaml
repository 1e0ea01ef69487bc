name: 2-08-sarama
description: "Only the clients can reach a leader for 15s. acks=1"
duration: 42s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [1, 2]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: sarama, zone: a, topic: orders, rate: 10/s, message_size: 200B, keys: uniform,
        config: { Producer.Retry.Max: 10, Producer.Retry.Backoff: 1s, acks: 1, Net.ReadTimeout: 2000ms } }
timeline:
  - { at: 5s, for: 15s, fault: partition, between: [[broker-2], [broker-1, broker-3, controller-1]] }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
