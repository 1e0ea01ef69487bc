name: sarama-one-retry
description: An idempotent sarama producer with one retry loses a zone's processes.
duration: 60s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: { offsets.topic.num.partitions: 3 }
topics:
  orders: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - name: shop
      client: sarama
      zone: a
      topic: orders
      rate: 40/s
      message_size: 300B
      keys: uniform
      config: { Producer.RequiredAcks: WaitForAll, Producer.Idempotent: true, Net.MaxOpenRequests: 1, Producer.Retry.Max: 1, Producer.Flush.Frequency: 50ms, Producer.Compression: CompressionSnappy }
  consumers:
    - { name: billing, client: sarama, zone: a, group: billing, count: 2, topic: orders, config: { Consumer.Offsets.Initial: OffsetOldest } }
timeline:
  - { at: 10s, for: 25s, fault: zone_outage, mode: kill, target: { zone: b } }
expect:
  recovery: 20s
  during_fault:
    produce_errors: "count==0"
