name: forwarded-twice
description: "A broker loses the controller's response to CreateTopics, and its second attempt finds the topic."
seed: 0
duration: 5s
settle: 75s

cluster:
  zones: [a, b]
  controllers: { nodes: [b] }
  brokers: { count: 1 }
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 1ms, bandwidth: 1Gbit }
    links:
      - { between: [b, a], link: { latency: 27ms } }
    interface: 100Mbit
    dns_cache: 0ns
  disks: { write_latency: 1ms, sync_latency: 10ms, queue_depth: 1 }

topics:
  t1: { partitions: 1, replication.factor: 1 }
  t2: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - { name: p1, zone: a, topic: t2, executor: constant-vus, vus: 1, think_time: 49ms, message_size: 32B, batch_records: 1 }

timeline:
  - { at: 3001ms, operator: recreate_topic, topic: t1, partitions: 2 }
  - { at: 3152ms, fault: reset_connections, target: active_controller }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 1 }

checks:
  porcupine: 100%
