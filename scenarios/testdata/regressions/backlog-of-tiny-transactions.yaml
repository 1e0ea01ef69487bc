name: backlog-of-tiny-transactions
description: "A producer commits so often that it still works on its backlog when the run ends."
seed: 2
duration: 10s
settle: 75s

cluster:
  zones: [a]
  controllers: { count: 1 }
  brokers: { per_zone: 3 }
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 3ms, p99: 157ms, bandwidth: 20Mbit }
    interface: 100Mbit
    dns_cache: 5s
  disks: { sync_latency: 10ms, queue_depth: 1, capacity: 1TiB, flush: before_ack }
  offsets_history: { size: 100MB }
  transactions_history: { size: 100MB }

topics:
  t1:
    partitions: 1
    replication.factor: 1
    config: { segment.ms: 2000, segment.jitter.ms: 1500 }

quotas:
  - { client: p1, producer_byte_rate: 20kB }

workload:
  producers:
    - name: p1
      zone: a
      topic: t1
      executor: constant-arrival-rate
      rate: 1/s
      message_size: 32B
      keys: { distribution: hot, cardinality: 460 }
      tombstones: 5%
      batch_records: 7
      start_at: 4s
      config: { request.timeout.ms: 2000, delivery.timeout.ms: 12000, max.block.ms: 2000 }
    - name: p2
      topic: t1
      executor: constant-arrival-rate
      rate: 53/s
      message_size: 32B
      keys: { distribution: zipf, cardinality: 89 }
      tombstones: 40%
      transaction: { every: 5ms }
      config:
        batch.size: 65536
        compression.type: gzip
        buffer.memory: 200000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        connections.max.idle.ms: 3000

timeline:
  - { at: 3s, operator: add_partitions, topic: t1, partitions: 4 }
  - { at: 8s, for: 106ms, fault: zone_outage, target: { zone: a }, mode: kill }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 1 }

checks:
  porcupine: 100%
