# A starting point: three brokers, one topic, a little load, and a leader that is killed.
#
#   simrun FILE                 run it
#   simrun --out report FILE    and write report/report.html
#   simrun --runs 20 FILE       run twenty seeds
#   simrun list                 more scenarios; simrun show NAME prints one
#   simrun schema               a JSON Schema of all keys, for your editor
name: starter
description: The leader of a partition is killed under load, and comes back.
seed: 1        # the same build, file and seed give the same run
duration: 90s  # of simulated time

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { replica.lag.time.max.ms: 30000 }  # broker properties, with Kafka's names

topics:
  orders:
    partitions: 3
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: shop
      topic: orders
      executor: constant-arrival-rate  # sends on schedule, however slow the cluster is
      rate: 100/s
      message_size: 200B
      config: { acks: all }            # producer properties
  consumers:
    - name: billing
      group: billing
      topic: orders

# What happens, and when. Try fault: power_loss with target: all. Acknowledged records are then
# lost, because Kafka does not fsync before it acknowledges.
timeline:
  - { at: 20s, for: 15s, fault: kill, target: { leader_of: orders/0 } }

# simrun always checks what the configuration guarantees: here, that no acknowledged record is
# lost, duplicated or reordered. Add your own limits below.
expect:
  thresholds:    # outside the fault
    produce_latency: "p50<50ms"
  during_fault:
    produce_unavailability: { per_partition: "max<=20s" }
