name: marker-at-the-delivery-limit
description: "Two closing members of a share group each acquire a transaction marker. It reaches the delivery limit, and needs no dead-letter record."
seed: 19
duration: 5s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { count: 1 }
  brokers:
    per_zone: 2
    config:
      offsets.topic.replication.factor: 2
      transaction.state.log.replication.factor: 2
      share.coordinator.state.topic.replication.factor: 2
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 15ms, jitter: 5ms, bandwidth: 1Gbit }
    flow: 100Mbit
    idle_timeout: 301s
    dns_cache: 5s
  disks: { write_latency: 1ms, sync_latency: 10ms, count: 2, flush: before_ack }

topics:
  t1: { partitions: 1, replication.factor: 1 }
  dlq.g2:
    partitions: 1
    replication.factor: 1
    config: { errors.deadletterqueue.group.enable: true }

groups:
  g2:
    config: { share.delivery.count.limit: 2, errors.deadletterqueue.topic.name: dlq.g2 }

workload:
  producers:
    - name: p1
      zone: a
      topic: t1
      executor: ramping-arrival-rate
      rate: 8/s
      stages:
        - { duration: 4s, target: 2/s }
      message_size: 32B
      keys: { distribution: zipf, cardinality: 138 }
      tombstones: 5%
      batch_records: 1
      transaction: { every: 25ms }
  consumers:
    - { name: c1, group: g1, topic: [t1], processing_time: 100us, instance_ids: true, racks: true, leave_group: false }
    - name: c2
      group: g2
      share: true
      reject: 1%
      renew: true
      count: 3
      topic: [t1]
      processing_time: 5ms
      config: { reconnect.backoff.max.ms: 50 }

timeline:
  - { at: 3015ms, operator: scale, target: { clients: c2 }, count: 1 }

expect:
  loss: predicted
  minimums: { acked: 0 }
