# 10^9 records of 100 bytes take the whole path: encoded, replicated three times, fetched, decoded and checked one by
# one. Retention by size bounds the disks and therefore the memory of the run. The checker's own consumer reads every
# record.
name: billion
description: A billion records with replication factor 3, one node killed on the way, every record checked.
seed: 1
runs: 1
duration: 4h

cluster:
  behavior: windtunnel # the thresholds below are those of this behavior
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config:
      log.retention.check.interval.ms: 30
      log.initial.task.delay.ms: 100
      replica.fetch.max.bytes: 4194304
      replica.fetch.response.max.bytes: 16777216
  network:
    same_zone:  { latency: 200us }
    cross_zone: { latency: 500us }
  disks: { write_latency: 50us, sync_latency: 50us, bandwidth: 2GB, flush: os }

topics:
  orders:
    partitions: 12
    replication.factor: 3
    config:
      min.insync.replicas: 2
      retention.bytes: 1 # only the segment that is being written stays
      segment.bytes: 1048576
      file.delete.delay.ms: 10

workload:
  producers:
    - name: writer
      count: 3
      spread: zones
      topic: orders
      executor: shared-iterations
      records: 1000000000
      message_size: 100B
      batch_records: 100
      config: { acks: all, enable.idempotence: true, batch.size: 65536, linger.ms: 5, max.request.size: 4194304 }

timeline:
  - { at: 30s, for: 20s, fault: kill, target: { node: broker-2 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  after_heal:
    in_sync_replicas: { reach: 100%, within: 2m }
  minimums: { acked: 1000000000, elections: 1 }

checks: { porcupine: 0%, sweep_every: 10000000 }
