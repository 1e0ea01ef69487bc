name: ignored-revocation
description: One of two consumers is restarted cleanly, as in a deployment.
duration: 4s
cluster:
  zones: [a]
  controllers: { count: 1 }
  brokers:
    count: 1
    config: # short waits keep the run short
      group.initial.rebalance.delay.ms: 0
      group.min.session.timeout.ms: 1000
topics:
  orders: { partitions: 2, replication.factor: 1 }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 50/s, message_size: 64B }
program:
  instances: 2
  work:
    - { from: orders, guarantee: exactly_once }
timeline:
  - { at: 1s, within: 500ms, when: after_fetch, operator: restart, target: { clients: program-any }, down_for: 1s }
