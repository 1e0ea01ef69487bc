name: unnoticed-loss-in-a-compacted-log
description: "The only disk is lost, and a consumer without a leader epoch goes on at its old offset."
seed: 37
duration: 40s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers: { nodes: [a] }
  brokers:
    count: 1
    config: { offsets.topic.replication.factor: 1 }
    liveness_probe: { kill_unless_serving_after: 34s }
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 6ms, jitter: 7ms, bandwidth: 20Mbit }
    interface: 100Mbit
    dns_cache: 5s
  disks: { write_latency: 1ms, sync_latency: 10ms, count: 2, flush: "every 1" }

topics:
  t1:
    partitions: 1
    replication.factor: 1
    config: { cleanup.policy: compact, min.compaction.lag.ms: 5000 }

workload:
  producers:
    - name: p1
      zone: b
      topic: t1
      executor: ramping-arrival-rate
      rate: 74/s
      stages:
        - { duration: 1s, target: 0/s }
      message_size: 32B
      keys: { distribution: hot, cardinality: 18 }
      tombstones: 5%
      batch_records: 1
    - name: p2
      topic: t1
      executor: constant-vus
      vus: 1
      think_time: 40ms
      message_size: 32B
      keys: { distribution: sequential, cardinality: 7 }
      tombstones: 40%
      batch_records: 1
      start_at: 8s
      config: { request.timeout.ms: 4000, delivery.timeout.ms: 13000 }
  consumers:
    - name: c1
      group: g1
      topic: [t1]
      start_at: 1s
      instance_ids: true
      racks: true
      config:
        group.protocol: consumer
        auto.commit.interval.ms: 2000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
      leave_group: false

timeline:
  - { at: 3038ms, fault: dns, target: primaries, change_ip: true }
  - { at: 12953ms, for: 4535ms, fault: zone_outage, target: { zone: a } }
  - { at: 15220500us, fault: disk, target: { node: broker-1 }, lose: true }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 3 }
