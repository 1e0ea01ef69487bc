# passes on: 4.0
# With follower.fetch.last.tiered.offset.enable (KIP-1023), an empty follower asks its leader for the first offset that is not uploaded.
# If everything is uploaded, the leader names none, and the follower stays out of sync until the partition's next write.
name: nothing-pending-upload
description: A follower of a quiet tiered partition loses its disk, and does not rejoin the ISR.
duration: 64s
settle: 15s
cluster:
  release: "4.4"
  zones: [a, b]
  controllers: 1
  brokers:
    count: 2
    config:
      follower.fetch.last.tiered.offset.enable: true
      remote.log.storage.system.enable: true
      remote.log.manager.task.interval.ms: 1000
      log.retention.check.interval.ms: 1000
      log.initial.task.delay.ms: 0
      offsets.topic.replication.factor: 2
      offsets.topic.num.partitions: 1
      rlmm.config.remote.log.metadata.topic.replication.factor: 2
      rlmm.config.remote.log.metadata.topic.num.partitions: 1
topics:
  orders:
    partitions: 1
    replication.factor: 2
    replicas: [[1, 2]]
    config: { remote.storage.enable: true, segment.ms: 1000, local.retention.ms: 1000 }
workload:
  producers:
    - { name: early, topic: orders, executor: shared-iterations, records: 5 }
    - { name: late, topic: orders, rate: 5/s, start_at: 60s }
timeline:
  - { at: 11s, for: 2s, fault: kill, target: { node: broker-2 } }
  - { at: 12s, fault: disk, lose: true, target: { node: broker-2 } }
expect:
  after_heal: { in_sync_replicas: { reach: 100%, within: 30s } }
