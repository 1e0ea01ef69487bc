name: 1-05-java
description: "A leader's followers cannot fetch for 7s. acks=all"
duration: 34s
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], [2, 3]], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: java, zone: a, topic: orders, rate: 100/s, message_size: 200B, keys: uniform,
        config: { enable.idempotence: false, acks: all, request.timeout.ms: 4000 } }
timeline:
  - { at: 5s, for: 7s, fault: hold_rpc, api: Fetch, from: { node: broker-3 }, to: { node: broker-2 } }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
