name: failover
duration: 40s
clusters:
  main: { zones: 3, controllers: 1, brokers: { count: 3, config: { min.insync.replicas: 2, offsets.topic.num.partitions: 1 } } }
  standby: { zones: 3, controllers: 1, brokers: { count: 3, config: { min.insync.replicas: 2, offsets.topic.num.partitions: 1 } } }
links: [{ between: [main, standby], latency: 35ms }]
topics: { orders: { partitions: 2, replication.factor: 3 } }
mirrors:
  - name: mm2
    from: main
    to: standby
    start_time: 1s
    config:
      replication.factor: 3
      offset.lag.max: 0
      emit.checkpoints.interval.seconds: 1
      sync.group.offsets.enabled: true
      sync.group.offsets.interval.seconds: 1
workload:
  producers: [{ name: shop, topic: orders, rate: 100/s }]
  consumers: [{ name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest, auto.commit.interval.ms: 1000 } }]
timeline:
  - { at: 20s, fault: power_loss, target: { cluster: main } }
  - { at: 25s, operator: fail_over, to: standby }
expect:
  during_fault: { recovery_point: "max<1s" }
