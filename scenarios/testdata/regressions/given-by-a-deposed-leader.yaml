# Rule: A deposed leader that is cut off can redeliver records that were accepted at its successor, as in Kafka.
name: given-by-a-deposed-leader
description: "A leader that is cut off with some of the workers gives them jobs that others have done meanwhile."
seed: 5
duration: 50s
settle: 20s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1, config: { min.insync.replicas: 2 } }
topics:
  jobs: { partitions: 3, replication.factor: 3 }
groups:
  workers: { config: { share.auto.offset.reset: earliest, share.record.lock.duration.ms: 15000 } }
workload:
  producers:
    - { name: shop, topic: jobs, executor: constant-arrival-rate, rate: 50/s, message_size: 100B }
  consumers:
    - { name: worker, group: workers, share: true, count: 6, topic: jobs, processing_time: 100ms, release: 20%, config: { max.poll.records: 5, request.timeout.ms: 5000 } }
timeline:
  - { at: 20s, for: 20s, fault: zone_outage, target: { zone: a }, mode: network }
