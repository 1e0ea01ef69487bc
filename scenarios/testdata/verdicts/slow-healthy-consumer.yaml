name: poll-loop
duration: 40m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  jobs: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: burst, topic: jobs, executor: shared-iterations, records: 3000, message_size: 200B }
  consumers:
    - { name: worker, group: worker, count: 2, topic: jobs, processing_time: 700ms, config: { enable.auto.commit: false, auto.offset.reset: earliest, max.poll.interval.ms: 900000 } }
