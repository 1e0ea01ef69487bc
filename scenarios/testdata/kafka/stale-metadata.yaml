# Three brokers do not learn of a leader change. A consumer that restarts and requests its metadata from one of them finds a
# committed offset with a newer leader epoch, requests metadata once more, and then waits for metadata.max.age.ms.
name: stale-metadata
duration: 60s
cluster:
  zones: [a]
  controllers: { count: 1 }
  brokers: { count: 5, start_time: 100ms, config: { offsets.topic.num.partitions: 1, broker.session.timeout.ms: 60000 } }
topics:
  orders: { partitions: 1, replication.factor: 2, replicas: [[broker-1, broker-2]] }
workload:
  producers: [{ name: shop, topic: orders, executor: constant-arrival-rate, rate: 10/s }]
  consumers:
    - { name: reader, group: readers, topic: orders, config: { auto.offset.reset: earliest, enable.auto.commit: false, session.timeout.ms: 6000 } }
timeline:
  - { at: 3s, for: 22s, fault: partition, between: [[broker-3, broker-4, broker-5], [controller-1]] }
  - { at: 10s, operator: reassign, partition: orders/0, to: { nodes: [broker-2] } }
  - { at: 15s, for: 1s, fault: kill, target: { clients: reader-1 } }
expect:
  after_heal:
    consumer_lag: { reach: baseline, within: 60s }
