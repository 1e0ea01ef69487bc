name: 3-06-librdkafka
description: "A follower is cut off for 15s, and then wins an unclean election. acks=all"
duration: 42s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [2, 3]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: librdkafka, zone: a, topic: orders, rate: 100/s, message_size: 200B, keys: uniform,
        config: { acks: all, socket.timeout.ms: 2000 } }
timeline:
  - { at: 5s, for: 15s, fault: partition, shape: isolate, target: { node: broker-3 } }
  - { at: 19800ms, for: 20s, fault: kill, target: { node: broker-2 } }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
