# A leader loses its power, and is elected again before its followers have missed the answers
# to what they had asked it before: their connections are silent, not closed.
name: silent-since-the-power-loss
description: A leader is back from a power loss, and leads again, within replica.socket.timeout.ms.
seed: 1
duration: 60s
settle: 20s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2, broker.session.timeout.ms: 3000, broker.heartbeat.interval.ms: 500, leader.imbalance.check.interval.seconds: 2 }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 30/s, message_size: 100B, config: { request.timeout.ms: 2000 } }
timeline:
  - { at: 15s, for: 6s, fault: power_loss, target: { leader_of: orders/0 } }
expect:
  thresholds:
    produce_unavailability: { per_partition: "max<=5s" }
