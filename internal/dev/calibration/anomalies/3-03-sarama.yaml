name: 3-03-sarama
description: "A leader's responses are lost for 8s, and then the connections break. acks=1"
duration: 35s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [2, 3]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: sarama, zone: a, topic: orders, rate: 10/s, message_size: 200B, keys: uniform,
        config: { Producer.Retry.Max: 10, Producer.Retry.Backoff: 1s, acks: 1, Net.ReadTimeout: 4000ms } }
timeline:
  - { at: 5s, for: 8s, fault: partition, between: [[broker-2], [shop]], direction: from }
  - { at: 12800ms, fault: reset_connections, target: { clients: shop } }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
