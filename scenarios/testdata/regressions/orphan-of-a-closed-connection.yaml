# Rule: With acks=0, a closed connection can still deliver batches after the next one is in use, so no_reorder does not
# apply.
name: orphan-of-a-closed-connection
description: "Every client is cut off from every broker while a producer with acks=0 sends on."
seed: 634979160
duration: 49s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers:
    count: 1
  brokers:
    count: 6
    config:
      offsets.topic.replication.factor: 3
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      replica.lag.time.max.ms: 4000
      group.initial.rebalance.delay.ms: 0
      leader.imbalance.check.interval.seconds: 5
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
  network:
    same_zone:
      latency: 300us
      jitter: 2ms
    cross_zone:
      latency: 9ms
      jitter: 1ms
      bandwidth: 1Gbit
  disks:
    sync_latency: 10ms
    flush: "every 1"
topics:
  t1:
    partitions: 7
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      index.interval.bytes: 1024
      message.timestamp.type: LogAppendTime
workload:
  producers:
    -
      name: p1
      count: 3
      topic: t1
      executor: ramping-arrival-rate
      rate: 3/s
      stages:
        -
          duration: 3s
          target: 0/s
        -
          duration: 3s
          target: 27/s
      message_size: 32B
      keys:
        distribution: zipf
        cardinality: 63
      batch_records: 7
      config:
        acks: 0
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        linger.ms: 0
        batch.size: 500
        compression.type: lz4
        request.timeout.ms: 3000
        delivery.timeout.ms: 21000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
timeline:
  -
    at: 18779ms
    for: 887ms
    fault: link
    between: [[broker-1, broker-5, broker-6, controller-1], [broker-2]]
    latency: 10ms
    jitter: 2ms
    loss: 2%
    duplicate: 2%
    reorder: 2%
    bandwidth: 100kbit
  -
    at: 3026ms
    for: 13804ms
    fault: partition
    target: all
    shape: isolate
  -
    at: 3003ms
    for: 2ms
    fault: partition
    between: [[broker-1, broker-3, broker-4, broker-5, broker-6], [broker-2, controller-1]]
  -
    at: 3027ms
    fault: reset_connections
    target: active_controller
expect:
  loss: predicted
  after_heal:
    online_partitions:
      reach: 100%
      within: 70s
    in_sync_replicas:
      reach: 100%
      within: 70s
  minimums:
    acked: 0
    faults: 4
