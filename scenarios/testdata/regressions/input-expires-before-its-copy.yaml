name: input-expires-before-its-copy
description: "A copier loses its only known broker, and retention deletes its uncommitted input before its members restart."
seed: 1
duration: 21s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers: { nodes: [a] }
  brokers:
    count: 1
    config:
      offsets.topic.replication.factor: 1
      transaction.state.log.replication.factor: 1
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 3
      offsets.topic.num.partitions: 1
      replica.fetch.response.max.bytes: 30000
      remote.log.storage.system.enable: true
      rlmm.config.remote.log.metadata.topic.replication.factor: 1
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 12ms, jitter: 8ms, bandwidth: 20Mbit }
    interface: 100Mbit
    dns_cache: 0ns
  disks: { write_latency: 0ns, count: 2, flush: before_ack }
  object_store: { timeout: 3s }

topics:
  t1:
    partitions: 2
    replication.factor: 1
    config: { retention.ms: 30000, remote.storage.enable: true, local.retention.ms: 1000 }
  t2: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - name: p3
      topic: t1
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        - { duration: 2s, target: 176/s }
      message_size: 32B
      keys: { distribution: hot }
      tombstones: 40%
      batch_records: 7
  consumers:
    - name: c1
      group: g1
      count: 2
      topic: [t1]
      copy_to: t2
      instance_ids: true
      racks: true
      config: { connections.max.idle.ms: 3000 }
      on_error: exit
      restart_backoff: 1s..4s
      termination_grace_period: 4s
      liveness_probe: { kill_unless_serving_after: 2m }

timeline:
  - { at: 1s, operator: add_brokers, zones: [a] }
  - { at: 19840ms, operator: decommission, target: { node: broker-1 } }

expect:
  loss: predicted
  minimums: { acked: 0 }
