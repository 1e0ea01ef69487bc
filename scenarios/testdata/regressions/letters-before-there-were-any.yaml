# Rule: dead_letters does not apply until share.version is 2.
name: letters-before-there-were-any
description: "A share group rejects records before share.version is 2, from which on there are dead-letter queues (KIP-1191): nobody can be held to letters."
seed: 1
duration: 20s
settle: 30s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { count: 1 }
  brokers: { count: 3, config: { windtunnel.bootstrap.features: share.version=1 } }
topics:
  orders: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } }
  dlq.workers: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2, errors.deadletterqueue.group.enable: true } }
groups:
  workers: { config: { share.auto.offset.reset: earliest, errors.deadletterqueue.topic.name: dlq.workers } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 50/s }
  consumers:
    - { name: worker, group: workers, share: true, reject: 10%, topic: orders }
timeline:
  - { at: 10s, operator: upgrade, features: { share.version: 2 } }
expect: { loss: predicted }
