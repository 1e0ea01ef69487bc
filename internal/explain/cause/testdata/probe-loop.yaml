name: probe-loop
duration: 5m
cluster:
  zones: 3
  controllers: 3
  brokers: { count: 3, liveness_probe: { kill_unless_serving_after: 30s } }
  disks: { bandwidth: 20MB, page_cache: 64MB }
topics: { ev: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 }, history: { size: 5GB, message_size: 100KiB } } }
workload:
  producers: [{ name: app, topic: ev, rate: 10/s, keys: uniform }]
timeline: [{ at: 20s, fault: power_loss, target: { node: broker-1 }, restart_after: 5s }]
