# A zone is cut off for 20 s. The last request of the producer arrives when TCP retransmits it, after 25.4 s.
name: outage-network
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
  - { at: 20s, for: 20s, fault: zone_outage, mode: network, target: { zone: b } }
expect:
  during_fault: { produce_unavailability: { per_partition: "max<=15s" } }
