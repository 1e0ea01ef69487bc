name: commit-in-rebalance
duration: 2m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  jobs: { partitions: 12, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers: [{ name: api, topic: jobs, rate: 100/s, keys: uniform }]
  consumers:
    - { name: worker, client: confluent-kafka-dotnet, group: workers, count: 3, topic: jobs, committed: true, processing_time: 15ms, on_error: exit, restart_backoff: 10s..5m,
        config: { partition.assignment.strategy: cooperative-sticky, enable.auto.commit: false, max.poll.records: 1 } }
timeline:
  - { at: 20s, operator: scale, target: { clients: [worker] }, count: 5 }
  - { at: 50s, operator: rolling_restart, target: { clients: [worker] }, surge: 1, gap: 5s }
expect:
  during_fault: { redelivered_records: "count==0", e2e_latency: "max<=15s" }
