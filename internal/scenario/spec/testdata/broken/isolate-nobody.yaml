name: broken
seed: 1
duration: 2m

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { broker.session.timeout.ms: 9000 }
  network:
    cross_zone: { latency: 1ms, bandwidth: 1Gbit }
  disks: { flush: os }

topics:
  orders:
    partitions: 6
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: writer
      topic: orders
      executor: constant-arrival-rate
      rate: 100/s
      message_size: 100B
      keys: { distribution: uniform, cardinality: 10 }
      config: { acks: all, enable.idempotence: true }
  consumers:
    - name: reader
      group: readers
      topic: orders
      config: { auto.offset.reset: earliest }

timeline:
  - { at: 30s, for: 30s, fault: partition, shape: isolate }

expect:
  safety: [no_lost_acks]
  during_fault:
    produce_unavailability: { per_partition: "max<=15s" }
  after_heal:
    in_sync_replicas: { reach: 100%, within: 1m }
  thresholds:
    produce_latency: "p99<50ms"
