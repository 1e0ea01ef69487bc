# The leader dies while its writes to the share coordinator are still in flight.
name: share-accept-before-kept
description: A leader confirms jobs as done and dies, and the next leader delivers them again.
seed: 2
runs: 10
duration: 40s
settle: 30s
known_bugs: [share-accept-before-kept]

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2 }
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us }

topics:
  jobs:
    partitions: 3
    replication.factor: 3
    config: { min.insync.replicas: 2 }

groups:
  workers: { config: { share.auto.offset.reset: earliest, share.record.lock.duration.ms: 15000 } }

workload:
  producers:
    - name: writer
      count: 3
      spread: zones
      topic: jobs
      executor: constant-arrival-rate
      rate: 50/s
      message_size: 200B
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
  consumers:
    - { name: worker, group: workers, share: true, count: 3, topic: jobs, processing_time: 1ms, config: { request.timeout.ms: 5000 } }

timeline:
  - { at: 15s, for: 3s, fault: hold_rpc, api: WriteShareGroupState, from: { leader_of: jobs/0 }, to: brokers }
  - { at: 17s, for: 10s, fault: kill, target: { leader_of: jobs/0 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, accepted_once, single_holder, delivery_counts]
