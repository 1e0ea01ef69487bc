# Rule: A decommission tells a recreated topic from the deleted one, and does not take the deletion for a refusal.
name: moving-what-is-recreated
description: A topic is deleted and created again while a broker that holds it is decommissioned.
seed: 16
duration: 5s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers:
    nodes: [a]
  brokers:
    per_zone: 2
  network:
    same_zone:
      latency: 300us
      jitter: 1ms
    cross_zone:
      latency: 30ms
      jitter: 1ms
    interface: 100Mbit
  disks:
    write_latency: 0ns
    flush: "every 20"
topics:
  t1:
    partitions: 1
    replication.factor: 1
  t2:
    partitions: 1
    replication.factor: 1
workload:
  producers:
    -
      name: p1
      zone: b
      topic: t2
      executor: shared-iterations
      records: 1
      message_size: 32B
      keys:
        distribution: sequential
        cardinality: 2
      tombstones: 40%
timeline:
  -
    at: 3013ms
    operator: decommission
    target:
      node: broker-3
  -
    at: 750ms
    for: 170ms
    fault: zone_outage
    target:
      zone: a
  -
    at: 3s
    operator: recreate_topic
    topic: t1
    partitions: 6
expect:
  loss: predicted
  minimums:
    acked: 0
    faults: 1
checks:
  porcupine: 100%
