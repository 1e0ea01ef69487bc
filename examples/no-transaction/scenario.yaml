name: no-transaction
description: The processor is killed after it has written invoices and just before it commits.
duration: 4s
settle: 5m # how long simrun waits for progress: a JVM starts slowly on a busy machine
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
  invoices: { partitions: 2, replication.factor: 1 }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 50/s, message_size: 64B }
program:
  work:
    - { from: orders, to: invoices, match: "{partition}-{offset}", in: key, guarantee: exactly_once }
timeline:
  - { at: 1s, within: 1s, when: before_commit, fault: kill, target: program, restart_after: 200ms }
