# Rule: The invariants account for an unclean leader that came and went between two observations.
name: unclean-leader-in-between
description: "A leader that was elected uncleanly had gone again when the next metadata was seen."
duration: 60s
cluster: { behavior: windtunnel, zones: [a], controllers: 1, brokers: 3 }
topics:
  t1:
    partitions: 6
    replication.factor: 2
    config: { min.insync.replicas: 1, unclean.leader.election.enable: true }
workload:
  producers: [{ name: p1, topic: t1, rate: 20/s, message_size: 32B, config: { enable.idempotence: false } }]
timeline:
  - { at: 2s, for: 15s, fault: kill, target: { node: broker-2 } }
  - { at: 15s, for: 20s, fault: kill, target: { node: broker-1 } }
  # Its session outlasts that of broker-1, so broker-2 is elected while it is dead.
  - { at: 21s, for: 20s, fault: kill, target: { node: broker-2 } }
expect:
  loss: predicted
