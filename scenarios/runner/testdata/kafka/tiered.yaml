name: tiered
description: The object store fails while segments are uploaded, and a late group reads them from there.
duration: 60s
settle: 20s
cluster:
  zones: [a, b]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config:
      remote.log.storage.system.enable: true
      remote.log.manager.task.interval.ms: 2000
      log.retention.check.interval.ms: 2000
      log.initial.task.delay.ms: 0
      offsets.topic.replication.factor: 2
      offsets.topic.num.partitions: 1
      rlmm.config.remote.log.metadata.topic.replication.factor: 2
      rlmm.config.remote.log.metadata.topic.num.partitions: 1
topics:
  orders: { partitions: 1, replication.factor: 2, config: { remote.storage.enable: true, segment.ms: 4000, local.retention.ms: 1000 } }
workload:
  producers:
    - { name: checkout, topic: orders, rate: 10/s }
  consumers:
    - { name: audit, group: audit, topic: orders, start_at: 45s, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 15s, for: 10s, fault: object_store, effect: outage }
  - { at: 44s, for: 4s, fault: object_store, effect: outage }
