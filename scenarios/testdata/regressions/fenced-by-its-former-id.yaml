# Rule: The coordinator logs a returning static member's new id before it responds, so that its successor does not fence
# the member.
name: fenced-by-its-former-id
description: "Static members come back to a coordinator that is cut off and told them ids which its successor never heard of."
seed: 3
duration: 66s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers:
    nodes: [b, a, a, b, a]
  brokers:
    count: 8
  network:
    same_zone:
      latency: 300us
    cross_zone:
      latency: 29ms
      jitter: 3ms
      bandwidth: 20Mbit
  disks:
    write_latency: 1ms
    sync_latency: 10ms
topics:
  t1:
    partitions: 2
    replication.factor: 2
workload:
  producers:
    -
      name: p1
      topic: t1
      executor: constant-arrival-rate
      rate: 50/s
      message_size: 1kB
      keys:
        distribution: uniform
        cardinality: 528
      batch_records: 1
  consumers:
    -
      name: c1
      group: g1
      count: 2
      topic: [t1]
      start_at: 5s
      instance_ids: true
      config:
        session.timeout.ms: 15000
        heartbeat.interval.ms: 5000
        auto.offset.reset: earliest
        enable.auto.commit: false
        partition.assignment.strategy: org.apache.kafka.clients.consumer.StickyAssignor
        max.poll.interval.ms: 8000
timeline:
  -
    at: 32663ms
    for: 14932ms
    fault: partition
    between: [[a], [b]]
    direction: from
expect:
  safety: [all_read]
  loss: predicted
  minimums:
    acked: 0
    faults: 1
