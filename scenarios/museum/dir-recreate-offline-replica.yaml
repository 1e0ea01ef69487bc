# A disk of broker-2 fails, and the controller takes the leadership from the replicas there. With that change of metadata the broker
# creates them again on another disk. An empty log then leads each partition that has no other replica.
name: dir-recreate-offline-replica
description: A broker creates the replicas of a failed log directory again, empty, in another directory.
seed: 1
runs: 3
duration: 30s
settle: 60s
known_bugs: [dir-recreate-offline-replica]

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
  disks: { count: 3 }

topics:
  orders: { partitions: 12, replication.factor: 1 }

workload:
  producers: [{ name: writer, topic: orders, rate: 50/s, keys: uniform }]
  consumers: [{ name: reader, group: readers, topic: orders, config: { auto.offset.reset: earliest } }]

timeline:
  - { at: 10s, for: 10s, fault: disk, target: { node: broker-2, disk: 1 }, full: true, restart: true }
