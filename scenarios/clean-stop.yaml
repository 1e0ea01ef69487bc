name: clean-stop
description: "A trap: a broker is shut down cleanly for a minute of maintenance, and a topic with min.insync.replicas=3 takes no writes meanwhile."
seed: 1
runs: 100
duration: 100s
settle: 30s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }

topics:
  # The cure is min.insync.replicas: 2.
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 3 } }

workload:
  producers:
    - name: shop
      topic: orders
      executor: constant-arrival-rate
      rate: 20/s
      keys: { distribution: uniform, cardinality: 100 }

timeline:
  - { at: 10s, operator: restart, target: { node: broker-2 }, down_for: 1m }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates]
  during_fault:
    produce_unavailability: { per_partition: "max>=55s" }
