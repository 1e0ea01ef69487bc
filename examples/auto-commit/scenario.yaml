name: auto-commit
description: The consumer is killed just after an automatic commit.
duration: 3s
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
  work:
    - { from: orders }
timeline:
  - { at: 1s, within: 1s, when: after_commit, fault: kill, target: program, restart_after: 200ms }
