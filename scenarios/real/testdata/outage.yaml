# A zone loses power for 20 s. The producer gets no reset until TCP retransmits, 25.4 s after its last request.
name: outage
duration: 1m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers: [{ name: shop, topic: orders, rate: 100/s }]
  consumers: [{ name: billing, group: billing, topic: orders }]
timeline:
  - { at: 20s, for: 20s, fault: zone_outage, target: { zone: b } }
expect:
  during_fault: { produce_unavailability: { per_partition: "max<=15s" } }
