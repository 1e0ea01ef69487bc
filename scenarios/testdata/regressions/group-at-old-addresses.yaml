name: group-at-old-addresses
description: "Every broker that a consumer knows gets a new IP address. The group recovers when the consumer bootstraps again."
seed: 2515637760
duration: 6s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a, b, d]
  controllers: { nodes: [b] }
  brokers:
    per_zone: 1
    config:
      broker.heartbeat.interval.ms: 500
      advertised.listeners: "PLAINTEXT://POD_IP:9092"
      remote.log.storage.system.enable: true
  network:
    same_zone: { latency: 300us }
    cross_zone: { bandwidth: 20Mbit }
    interface: 100Mbit
    dns_cache: 0ns
  disks: { write_latency: 1ms, sync_latency: 10ms, queue_depth: 1 }
  object_store: { upload_latency: 10ms, timeout: 3s }

topics:
  t1: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - name: p1
      topic: t1
      executor: constant-vus
      vus: 1
      think_time: 92ms
      message_size: 32B
      keys: { distribution: uniform, cardinality: 53 }
      config: { delivery.timeout.ms: 31000 }
  consumers:
    - { name: c2, group: g2, topic: [t1], on_poison_pill: skip, start_at: 3s, instance_ids: true, racks: true, config: { auto.offset.reset: earliest } }

timeline:
  - { at: 4s, operator: restart, target: primaries, change_ip: true }

expect:
  loss: predicted
  minimums: { acked: 0 }

checks:
  porcupine: 100%
