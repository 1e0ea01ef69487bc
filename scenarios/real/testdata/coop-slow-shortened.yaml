# A consumer stalls for longer than max.poll.interval.ms, so that its group rebalances when it leaves and when it returns.
name: coop-slow-shortened
duration: 45s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: { offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3 }
topics:
  orders: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers: [{ name: shop, topic: orders, rate: 20/s, message_size: 256B, keys: uniform }]
  consumers:
    - name: fast
      group: billing
      count: 2
      topic: orders
      config: &c { auto.offset.reset: earliest, max.poll.interval.ms: 8000, partition.assignment.strategy: org.apache.kafka.clients.consumer.CooperativeStickyAssignor }
    - name: slow
      group: billing
      topic: orders
      stalls: [{ at: 12s, for: 18s }]
      config: *c
