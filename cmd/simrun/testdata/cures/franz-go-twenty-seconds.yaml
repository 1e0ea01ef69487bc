name: franz-go-twenty-seconds
description: A leader loses power, and franz-go must write and read again within 20 s.
duration: 65s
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
    - { name: shop, client: franz-go, topic: orders, rate: 40/s, message_size: 300B, keys: uniform, config: { ProducerLinger: 20ms, RecordDeliveryTimeout: 60s, ProducerBatchCompression: Lz4Compression } }
  consumers:
    - { name: billing, client: franz-go, group: billing, count: 2, topic: orders, config: { FetchMaxWait: 1s } }
timeline:
  - { at: 10s, for: 35s, fault: power_loss, target: { node: broker-2 } }
expect:
  recovery: 15s
  during_fault:
    produce_unavailability: "max<=20s"
    fetch_unavailability: "max<=20s"
