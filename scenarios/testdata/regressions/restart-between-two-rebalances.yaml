name: restart-between-two-rebalances
description: "A static member of a cooperative group exits after it has revoked a partition, which then gets no owner."
seed: 4
duration: 6s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a, b, c, d, e]
  controllers: { nodes: [b] }
  brokers:
    per_zone: 1
    config: { offsets.topic.num.partitions: 3, group.initial.rebalance.delay.ms: 0 }
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 2ms, jitter: 5ms, bandwidth: 1Gbit }
    links:
      - { between: [d, a], link: { latency: 42ms } }
  disks: { count: 2 }

topics:
  t1: { partitions: 3, replication.factor: 1 }
  doomed: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - name: p1
      zone: b
      topic: t1
      executor: constant-vus
      vus: 2
      think_time: 58ms
      message_size: 32B
      keys: { distribution: hot, cardinality: 191 }
      tombstones: 5%
      config: { acks: 1, linger.ms: 200 }
  consumers:
    - name: c1
      group: g1
      count: 2
      topic: [t1]
      processing_time: 100us
      instance_ids: true
      config:
        partition.assignment.strategy: org.apache.kafka.clients.consumer.CooperativeStickyAssignor
        enable.auto.commit: false
        metadata.max.age.ms: 2000
      on_error: exit
      restart_backoff: 1s..4s
      termination_grace_period: 4s
      liveness_probe: { kill_unless_serving_after: 2m }

timeline:
  - { at: 1s, operator: scale, target: { clients: c1 }, count: 3 }

expect:
  loss: predicted
  minimums: { acked: 0 }
