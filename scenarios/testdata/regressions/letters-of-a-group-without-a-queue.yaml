# Rule: dead_letters applies only to the groups that have a dead-letter queue.
name: letters-of-a-group-without-a-queue
description: "Two share groups reject records, and only one has a dead-letter queue (KIP-1191)."
seed: 1
duration: 20s
settle: 30s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { count: 1 }
  brokers: { count: 3 }
topics:
  orders: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } }
  dlq.workers: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2, errors.deadletterqueue.group.enable: true } }
groups:
  cleaners: { config: { share.auto.offset.reset: earliest } }
  workers: { config: { share.auto.offset.reset: earliest, errors.deadletterqueue.topic.name: dlq.workers } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 50/s }
  consumers:
    - { name: worker, group: workers, share: true, reject: 10%, topic: orders }
    - { name: cleaner, group: cleaners, share: true, reject: 10%, topic: orders }
expect: { loss: predicted }
