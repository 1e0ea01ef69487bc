# Rule: A clean shutdown checkpoints the high watermark again if followers have advanced it during the shutdown.
name: committed-while-it-stopped
description: Brokers stop one after another while their followers go on fetching.
seed: 3
duration: 49s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c, d, e]
  controllers:
    nodes: [b, d, e]
  brokers:
    per_zone: 1
    config: {offsets.topic.num.partitions: 3, log.initial.task.delay.ms: 1000, replica.lag.time.max.ms: 4000,
      group.initial.rebalance.delay.ms: 0, metadata.log.max.record.bytes.between.snapshots: 2048,
      controlled.shutdown.enable: false, controller.quorum.fetch.timeout.ms: 5000,
      broker.heartbeat.interval.ms: 500, replica.fetch.wait.max.ms: 2000}
  network:
    same_zone: {latency: 300us, jitter: 2ms}
    cross_zone: {latency: 2ms, jitter: 14ms}
  disks: {write_latency: 0ns, sync_latency: 0ns, flush: every 1}
topics:
  t1:
    partitions: 6
    replication.factor: 3
    config: {min.insync.replicas: 1, segment.ms: 10000, segment.index.bytes: 400,
      message.timestamp.type: LogAppendTime, preallocate: true}
workload:
  producers:
  - name: p1
    count: 2
    topic: t1
    executor: constant-arrival-rate
    rate: 170/s
    message_size: 1kB
    keys: {distribution: uniform, cardinality: 2}
    tombstones: 5%
    batch_records: 7
    config: {enable.idempotence: false, max.in.flight.requests.per.connection: 8, partitioner.ignore.keys: true,
      partitioner.adaptive.partitioning.enable: false, reconnect.backoff.max.ms: 50}
  consumers:
  - name: c1
    group: g1
    zone: b
    topic: [t1]
    processing_time: 100us
    config: {max.partition.fetch.bytes: 10000, connections.max.idle.ms: 3000, reconnect.backoff.max.ms: 50}
  - name: c2
    group: g2
    count: 2
    topic: [t1]
    start_at: 1s
    pauses:
    - {at: 1038ms, for: 73ms}
    - {at: 1145ms, for: 57ms}
    instance_ids: true
    config: {heartbeat.interval.ms: 2500, enable.auto.commit: false, partition.assignment.strategy: 'org.apache.kafka.clients.consumer.StickyAssignor,org.apache.kafka.clients.consumer.RangeAssignor',
      max.poll.records: 50, max.partition.fetch.bytes: 60000, connections.max.idle.ms: 3000,
      retry.backoff.ms: 10, max.poll.interval.ms: 8000}
  - name: c3
    group: g3
    count: 3
    topic: [t1]
    config: {heartbeat.interval.ms: 2750, enable.auto.commit: false, max.poll.records: 50,
      max.partition.fetch.bytes: 60000, connections.max.idle.ms: 3000, retry.backoff.ms: 10}
timeline:
- {at: 4827ms, for: 870ms, fault: partition, target: one, shape: isolate, direction: to}
- at: 3003ms
  operator: alter_config
  topic: t1
  config: {min.insync.replicas: 1}
- {at: 3s, for: 2ms, operator: admin_storm, partitions: 3, rate: 15/s, names: 1}
- at: 3018ms
  for: 58ms
  fault: pause
  target: {zone: e}
- {at: 3010ms, operator: add_partitions, topic: t1, partitions: 7}
- {at: 3005ms, operator: rolling_restart, gap: 663ms}
expect:
  loss: predicted
  minimums: {acked: 0, faults: 0}
checks: {porcupine: 100%}
