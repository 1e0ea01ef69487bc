name: x
duration: 1m
cluster: { zones: [a, b, c], controllers: { per_zone: 1 }, brokers: { per_zone: 1 } }
topics:
  jobs: { partitions: 1, replication.factor: 3 }
  dlq.jobs: { partitions: 1, replication.factor: 3, config: { errors.deadletterqueue.group.enable: true } }
groups: { g: { config: { errors.deadletterqueue.topic.name: dlq.jobs } } }
workload:
  producers:
    - { name: p, topic: jobs, executor: constant-arrival-rate, rate: 1/s }
  consumers:
    - { name: c, group: g, topic: jobs }
