# A producer is idle for longer than the coordinator keeps its transactional id.
name: expired-transactional-id
duration: 130s
settle: 20s
cluster: { zones: 3, controllers: 3, brokers: { count: 3, config: { offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 1, transactional.id.expiration.ms: 60s, transaction.remove.expired.transaction.cleanup.interval.ms: 10s } } }
topics:
  holdings: { partitions: 1, replication.factor: 3 }
workload:
  producers:
    - name: sender
      topic: holdings
      rate: 1/s
      stages: [{ duration: 5s, target: 1/s }, { duration: 1s, target: 0/s }, { duration: 80s, target: 0/s }, { duration: 1s, target: 1/s }, { duration: 40s, target: 1/s }]
      transaction: { every: 1s }
expect:
  thresholds: { produce_errors: "count==0" }
