name: 3-09-librdkafka
description: "A leader's responses are lost for 5s, and then the connections break. acks=all"
duration: 32s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [1, 2]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: librdkafka, zone: a, topic: orders, rate: 30/s, message_size: 200B, keys: uniform,
        config: { acks: all, socket.timeout.ms: 4000 } }
timeline:
  - { at: 5s, for: 5s, fault: partition, between: [[broker-2], [shop]], direction: from }
  - { at: 9800ms, fault: reset_connections, target: { clients: shop } }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
