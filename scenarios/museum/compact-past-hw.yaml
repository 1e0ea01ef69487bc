# One broker's followers cannot fetch from it, and its acks=1 writes supersede records that every replica has.
name: compact-past-hw
description: A leader compacts committed records away in favor of records that only it has.
seed: 1
runs: 10
duration: 60s
settle: 30s
known_bugs: [compact-past-hw]

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2, log.cleaner.backoff.ms: 500 }
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us }

topics:
  accounts:
    partitions: 3
    replication.factor: 3
    config:
      min.insync.replicas: 2
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.1
      segment.ms: 1000

workload:
  producers:
    - name: bank
      topic: accounts
      executor: constant-arrival-rate
      rate: 100/s
      message_size: 200B
      keys: { distribution: uniform, cardinality: 300 }
      config: { acks: 1, enable.idempotence: false }

timeline:
  - { at: 20s, for: 15s, fault: hold_rpc, api: Fetch, from: brokers, to: { node: broker-1 } }

expect:
  safety: [no_divergent_replicas]
