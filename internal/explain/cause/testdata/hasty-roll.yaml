# The roll goes on when a broker is ready, and stops the only in-sync replica.
name: hasty-roll
duration: 100s
settle: 20s
cluster: { release: 3.6, metadata: zookeeper, zones: 1, controllers: 3, brokers: { count: 3, start_time: 15s..25s, config: { offsets.topic.num.partitions: 3 } } }
topics:
  events: { partitions: 6, replication.factor: 2 }
workload:
  producers:
    - { name: app, client: sarama, topic: events, rate: 10/s, keys: uniform }
timeline:
  - { at: 5s, operator: rolling_restart, wait_for: ready }
expect:
  during_fault: { produce_errors: "count==0" }
