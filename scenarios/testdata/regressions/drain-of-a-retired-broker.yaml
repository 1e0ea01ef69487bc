# Rule: The drain of a disk ends when its broker has been decommissioned.
name: drain-of-a-retired-broker
description: "A random cluster under random load and random faults."
seed: 6619
duration: 6s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { nodes: [a] }
  brokers:
    count: 2
    config:
      offsets.topic.replication.factor: 2
      controlled.shutdown.enable: false
      remote.log.storage.system.enable: true
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 28ms, jitter: 2ms }
    interface: 100Mbit
    flow: 100Mbit
  disks: { write_latency: 1ms, queue_depth: 1, count: 2, flush: "every 20" }
  object_store: { upload_latency: 10ms, timeout: 3s }

topics:
  t1: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - name: p3
      topic: t1
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        - { duration: 3s, target: 3/s }
      message_size: 32B
      batch_records: 1
  consumers:
    - name: c1
      group: g1
      topic: [t1]
      start_at: 5s
      instance_ids: true
      racks: true
      on_error: exit
      restart_backoff: 1s..4s
      termination_grace_period: 4s
      state: { size: 200kB, restore_rate: 200kB, updates: 10% }
      liveness_probe: { kill_unless_serving_after: 2m }
    - { name: c3, group: g3, topic: [t1], processing_time: 100us, instance_ids: true, config: { retry.backoff.ms: 10 } }

timeline:
  - { at: 1s, operator: drain_disk, target: { node: broker-1, disk: 0 } }
  - { at: 1s, operator: add_partitions, topic: t1, partitions: 6 }
  - { at: 1s, operator: add_brokers, zones: [a] }
  - { at: 1s, operator: decommission, target: { node: broker-1 } }

expect:
  loss: predicted
  minimums: { acked: 0 }

checks:
  porcupine: 100%
