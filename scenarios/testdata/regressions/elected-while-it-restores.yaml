name: elected-while-it-restores
description: "An unclean election chooses a new replica whose state from the object store is not yet synced."
seed: 110
duration: 10s
settle: 75s

cluster:
  zones: [a, b]
  controllers: { count: 2 }
  brokers:
    per_zone: 1
    config:
      log.retention.check.interval.ms: 5000
      replica.fetch.backoff.ms: 100
      remote.log.storage.system.enable: true
      rlmm.config.remote.log.metadata.topic.replication.factor: 2
      windtunnel.kafka.release: 4.2
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 8ms, jitter: 8ms }
    flow: 100Mbit
    dns_cache: 5s
  disks:
    write_latency: 1ms
    sync_latency: 10ms
    queue_depth: 1
    count: 2
    flush: before_ack
  object_store: { upload_latency: 10ms, timeout: 3s }
  offsets_history: { size: 100MB }
  transactions_history: { size: 100MB }

topics:
  t1:
    partitions: 3
    replication.factor: 1
    config:
      unclean.leader.election.enable: true
      remote.storage.enable: true
      local.retention.ms: 1000

quotas:
  - { client: admin, controller_mutation_rate: 100 }

workload:
  producers:
    - name: p2
      zone: b
      topic: t1
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        - { duration: 3s, target: 2/s }
      message_size: 32B
      keys: { distribution: sequential, cardinality: 9 }
      tombstones: 5%
      batch_records: 1

timeline:
  - { at: 1s, operator: upgrade, down_for: 1s, wait_for: ready, gap: 219ms, software: 4.4 }
  - { at: 1s, for: 7s, fault: zone_outage, target: { zone: b }, mode: network }
  - { at: 1s, operator: reassign, to: { nodes: [broker-2, broker-1] }, partition: t1/2 }
  - { at: 1s, for: 5ms, fault: kill, target: { node: broker-1 } }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 2 }
