name: nat-idle
description: "A trap: a NAT silently drops connections after 350 s of silence, and the next send waits for request.timeout.ms."
seed: 1
runs: 100
duration: 14m
settle: 30s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
  network: { idle_timeout: 350s }

topics:
  events: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }

workload:
  producers:
    # Each producer sends a record every 400 s. Its metadata refresh keeps one connection alive, which may not be the leader's.
    - name: app
      count: 12
      topic: events
      executor: constant-arrival-rate
      rate: 108/h
      # The cure is a value below the NAT's, such as 60000. This is the default.
      config: { connections.max.idle.ms: 540000 }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates]
  thresholds:
    produce_latency: "max>=30s"
