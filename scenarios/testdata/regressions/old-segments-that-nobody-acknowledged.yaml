name: old-segments-that-nobody-acknowledged
description: "One check deletes a young segment by size, and by age the next ones, whose batches had timed out."
seed: 3662
duration: 21s
settle: 75s

cluster:
  zones: [b, c, d, e]
  controllers: { count: 1 }
  brokers:
    nodes: [b, e, b, c, d, e, d]
    config: { log.retention.check.interval.ms: 5000 }
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 9ms, jitter: 20ms, bandwidth: 20Mbit }
    links:
      - { between: [c, e], link: { latency: 59ms } }
    interface: 100Mbit
  disks: { write_latency: 1ms, sync_latency: 10ms, queue_depth: 1, capacity: 1TiB }

topics:
  t1:
    partitions: 2
    replication.factor: 1
    config:
      index.interval.bytes: 64
      segment.index.bytes: 400
      retention.ms: 8000
      retention.bytes: 20000

quotas:
  - { client: c1, consumer_byte_rate: 100kB }

workload:
  producers:
    - name: p2
      topic: t1
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        - { duration: 2s, target: 151/s }
      message_size: 274B
      config:
        max.in.flight.requests.per.connection: 1
        batch.size: 500
        request.timeout.ms: 9000
        delivery.timeout.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
    - name: p3
      topic: t1
      executor: constant-vus
      vus: 1
      think_time: 22ms
      message_size: 32B
      keys: { distribution: uniform, cardinality: 61 }
      tombstones: 40%
      transaction: { every: 46ms, abort: 30% }
      start_at: 2s
  consumers:
    - { name: c1, group: g1, topic: [t1], start_at: 6s, state: { size: 200kB, volume: persistent, restore_rate: 200kB, updates: 10% } }

expect:
  loss: predicted
  minimums: { acked: 0 }

checks:
  porcupine: 100%
