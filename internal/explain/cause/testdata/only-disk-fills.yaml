# A topic fills the disk of the only broker.
name: only-disk-fills
duration: 70s
settle: 10s
cluster: { zones: 1, controllers: 1, brokers: { count: 1, config: { offsets.topic.num.partitions: 1, offsets.topic.replication.factor: 1 } }, disks: { capacity: 40MB } }
topics:
  logs: { partitions: 1, replication.factor: 1, history: { size: 30MB, message_size: 100KB } }
workload:
  producers: [{ name: shipper, topic: logs, rate: 2/s, message_size: 100KB }]
