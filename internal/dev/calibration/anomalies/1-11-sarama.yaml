name: 1-11-sarama
description: "A leader's followers cannot fetch for 9s. acks=all"
duration: 36s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [1, 2]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: sarama, zone: a, topic: orders, rate: 100/s, message_size: 200B, keys: uniform,
        config: { Producer.Retry.Max: 10, Producer.Retry.Backoff: 1s, acks: all, Net.ReadTimeout: 2000ms } }
timeline:
  - { at: 5s, for: 9s, fault: hold_rpc, api: Fetch, from: { node: broker-3 }, to: { node: broker-2 } }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
