# A coordinator must replicate a commit before it acknowledges it. Its followers are held back for three seconds while
# the group keeps reading from other leaders. Then the coordinator and a consumer fail, and the consumer's successor
# resumes at the offsets that the next coordinator has.
name: coordinator-failover
description: A group coordinator dies after its followers have been held back for three seconds, and a consumer is paused.
seed: 1
runs: 100
duration: 75s
settle: 30s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2 }
  network:
    same_zone: { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us }

topics:
  orders: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }

workload:
  producers:
    - name: writer
      count: 3
      spread: zones
      topic: orders
      executor: constant-arrival-rate
      rate: 200/s
      message_size: 200B
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
  consumers:
    - name: reader
      group: readers
      count: 2
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false, session.timeout.ms: 6000, heartbeat.interval.ms: 2000, request.timeout.ms: 5000 }

timeline:
  - { at: 27s, for: 3100ms, fault: hold_rpc, api: Fetch, from: brokers, to: { coordinator_of: readers } }
  - { at: 30s, for: 30s, fault: kill, target: { coordinator_of: readers } }
  - { at: 30s, for: 30s, fault: pause, target: { clients: reader-1 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  during_fault:
    produce_errors: { count: "==0" }
  after_heal:
    in_sync_replicas: { reach: 100%, within: 60s }
    stable_groups: { reach: 100%, within: 60s }
