# Rule: A permitted loss can remove only a transaction marker and the log start offset behind it. The checker treats
# that as a truncation too.
name: log-start-behind-a-lost-marker
description: Retention has passed a marker that nobody has read, and a power loss takes both back.
seed: 0
duration: 31s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers:
    count: 1
  brokers:
    count: 3
  network:
    same_zone:
      latency: 300us
      jitter: 1ms
    cross_zone:
      latency: 2ms
      jitter: 4ms
      bandwidth: 1Gbit
    interface: 100Mbit
  disks:
    flush: "every 20"
topics:
  t1:
    partitions: 1
    replication.factor: 1
  t2:
    partitions: 3
    replication.factor: 3
    config:
      retention.ms: 8000
      preallocate: true
workload:
  producers:
    -
      name: p1
      topic: t2
      executor: shared-iterations
      records: 2
      message_size: 32B
      keys:
        distribution: hot
        cardinality: 2
      tombstones: 5%
      batch_records: 1
      transaction:
        every: 647ms
        abort: 30%
      config:
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
timeline:
  -
    at: 13228ms
    for: 7651ms
    fault: zone_outage
    target:
      zone: a
  -
    at: 21542ms
    for: 1ms
    fault: power_loss
    target:
      random: 3
expect:
  loss: predicted
  minimums:
    acked: 0
    faults: 2
