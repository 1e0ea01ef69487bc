name: deleted-during-the-last-delivery
description: "Retention deletes records that members still have, so they never reach the dead-letter queue."
seed: 83
duration: 2s
settle: 75s

cluster:
  zones: [a, b, c]
  controllers: { nodes: [c] }
  brokers:
    count: 1
    config:
      offsets.topic.replication.factor: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      share.coordinator.state.topic.replication.factor: 1
    liveness_probe: { kill_unless_serving_after: 33s }
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 9ms, bandwidth: 20Mbit }
    interface: 100Mbit
    idle_timeout: 16s
  disks: { queue_depth: 1, count: 2, flush: before_ack }

topics:
  t1:
    partitions: 1
    replication.factor: 1
    config: { segment.index.bytes: 48, retention.bytes: 20000 }
  dlq.g1:
    partitions: 1
    replication.factor: 1
    config: { errors.deadletterqueue.group.enable: true }

groups:
  g1:
    config: { share.delivery.count.limit: 2, errors.deadletterqueue.topic.name: dlq.g1 }

workload:
  producers:
    - name: p3
      topic: t1
      executor: shared-iterations
      records: 737
      message_size: 274B
      keys: { distribution: sequential }
      tombstones: 5%
      batch_records: 1
  consumers:
    - { name: c1, group: g1, share: true, release: 20%, reject: 1%, count: 2, zone: b, topic: [t1], processing_time: 1ms }

expect:
  loss: predicted
  minimums: { acked: 0 }

checks:
  porcupine: 100%
