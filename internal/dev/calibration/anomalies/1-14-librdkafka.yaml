name: 1-14-librdkafka
description: "Only the clients can reach a leader for 20s. acks=1"
duration: 47s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [2, 3]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: librdkafka, zone: a, topic: orders, rate: 30/s, message_size: 200B, keys: uniform,
        config: { acks: 1, socket.timeout.ms: 4000 } }
timeline:
  - { at: 5s, for: 20s, fault: partition, between: [[broker-2], [broker-1, broker-3, controller-1]] }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
