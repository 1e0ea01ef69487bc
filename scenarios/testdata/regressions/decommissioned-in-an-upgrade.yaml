# Rule: The simulated operator's rolling upgrade skips decommissioned brokers, and unregistering one does not wait for
# the feature upgrade.
name: decommissioned-in-an-upgrade
description: "A broker is decommissioned while all nodes are upgraded one by one."
seed: 4
duration: 30s
settle: 60s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { count: 1 }
  brokers: { count: 3, config: { windtunnel.kafka.release: 4.2 } }
topics:
  t1: { partitions: 3, replication.factor: 2 }
workload:
  producers:
    - { name: p1, topic: t1, executor: constant-arrival-rate, rate: 10/s, message_size: 100B }
timeline:
  - { at: 3s, operator: upgrade, software: 4.4, gap: 100ms }
  - { at: 3s, operator: decommission, target: { node: broker-2 } }
  - { at: 5s, operator: upgrade, release_version: 4.4 }
