name: deleted-before-its-ack-and-a-loss
description: "A batch is deleted while its response is in flight, and then the only disk is lost."
seed: 42
duration: 31s
settle: 75s

cluster:
  zones: [a]
  controllers: { count: 5 }
  brokers:
    per_zone: 1
    config:
      offsets.topic.replication.factor: 1
      log.initial.task.delay.ms: 1000
      share.coordinator.state.topic.replication.factor: 1
    heap: 256MiB
    tls: true
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 5ms, jitter: 8ms }
    dns_cache: 0ns
  disks: { count: 2, flush: before_ack }

topics:
  t1: { partitions: 1, replication.factor: 1 }
  t2: { partitions: 1, replication.factor: 1 }

groups:
  g1: { config: { share.partition.max.record.locks: 100 } }

workload:
  producers:
    - name: p1
      topic: t2
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        - { duration: 8s, target: 3/s }
        - { duration: 8s, target: 112/s }
      message_size: 32B
      keys: { distribution: zipf, cardinality: 4 }
      tombstones: 40%
      config:
        max.block.ms: 2000
        connections.max.idle.ms: 3000
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: leaker
      topic: t1
      executor: constant-arrival-rate
      rate: 1/s
      message_size: 32B
      keys: { distribution: uniform }
      start_at: 14293ms
      for: 10001ms
      new_clients: { rate: 100/s, leak: true, connections: 10 }
  consumers:
    - name: c1
      group: g1
      share: true
      renew: true
      topic: [t2]
      processing_time: 1ms
      config: { fetch.max.wait.ms: 50, reconnect.backoff.max.ms: 50 }
    - name: c2
      group: g2
      topic: [t1, t2]
      processing_time: 100us
      stop_at: 1s
      config: { reconnect.backoff.max.ms: 50, retry.backoff.ms: 10 }
      leave_group: false
    - name: c3
      group: g3
      count: 3
      zone: a
      topic: [t1]
      processing_time: 100us
      stop_at: 1s
      config:
        heartbeat.interval.ms: 1833
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
      on_error: exit
      restart_backoff: 1s..4s
      termination_grace_period: 3s
      liveness_probe: { kill_unless_serving_after: 2m }

timeline:
  - { at: 24293ms, for: 1s, fault: kill, target: { clients: leaker } }
  - { at: 3052ms, operator: scale, target: { clients: c1 }, count: 2 }
  - { at: 24294ms, operator: delete_records, partition: t2/0 }
  - { at: 27003ms, for: 2266ms, fault: zone_outage, target: { zone: a }, mode: kill }
  - { at: 28136ms, fault: disk, target: { node: broker-1 }, lose: true }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 3 }
