name: cold-reads
duration: 40s
settle: 20s
cluster: { zones: 3, controllers: 3, brokers: 3, disks: { bandwidth: 8MB, read_latency: 8ms, page_cache: 32MB } }
topics: { ev: { partitions: 3, replication.factor: 3, history: { size: 400MB, message_size: 20KiB } } }
workload:
  producers: [{ name: app, count: 3, topic: ev, rate: 60/s, keys: uniform }]
  consumers:
    - { name: live, group: live, count: 3, topic: ev }
    - { name: old, group: old, topic: ev, start_at: 10s, config: { auto.offset.reset: earliest } }
expect: { thresholds: { e2e_latency: { live: "p99<50ms" } } }
