# Rule: A timer that is set again in its own step is due later.
name: sole-voter-on-a-slow-disk
description: "The only controller needs longer than its election timeout to write its vote."
duration: 60s
cluster: { zones: [a], controllers: 1, brokers: 1 }
topics: { t1: { partitions: 1, replication.factor: 1 } }
workload:
  producers: [{ name: p1, topic: t1, rate: 1/s, message_size: 32B }]
timeline:
  - { at: 1s, for: 40s, fault: disk, target: { node: controller-1 }, latency: 1500ms }
  - { at: 2s, for: 1s, fault: kill, target: { node: controller-1 } }
