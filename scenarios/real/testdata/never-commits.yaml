# A poll takes longer than max.poll.interval.ms, so the consumer leaves its group before it can commit, again and again.
name: never-commits
duration: 20s
cluster: { zones: [a], controllers: 1, brokers: { count: 1, config: { offsets.topic.num.partitions: 1, offsets.topic.replication.factor: 1 } } }
topics: { orders: { partitions: 1, replication.factor: 1 } }
workload:
  producers: [{ name: shop, topic: orders, rate: 10/s }]
  consumers:
    - name: billing
      group: billing
      topic: orders
      start_at: 10s
      processing_time: 200ms
      config: { auto.offset.reset: earliest, enable.auto.commit: false, max.poll.interval.ms: 6000 }
