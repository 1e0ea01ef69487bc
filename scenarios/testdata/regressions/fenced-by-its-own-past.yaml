# Rule: A static member's abandoned JoinGroup can arrive late and fence it, as in Kafka. That is reported but permitted.
name: fenced-by-its-own-past
description: Static members are cut off while they join, give the request up, and join again before it is retransmitted.
seed: 1
duration: 60s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers: 1
  brokers: { count: 1, config: { offsets.topic.replication.factor: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 1 }
workload:
  producers: [{ name: shop, topic: orders, rate: 5/s }]
  consumers:
    - name: billing
      group: billing
      topic: orders
      instance_ids: true
      start_at: 5s
      config: { max.poll.interval.ms: 3000, request.timeout.ms: 3000, socket.connection.setup.timeout.ms: 1000, socket.connection.setup.timeout.max.ms: 1000 }
timeline:
  - { at: 4s, for: 1500ms, fault: hold_rpc, api: JoinGroup, from: { clients: billing }, to: brokers }
  - { at: 5400ms, for: 14s, fault: partition, target: { clients: billing }, shape: isolate }
