# The last in-sync replica is gone permanently, and the other replica lacks what was acknowledged while it was down. The
# operator accepts that loss and allows an unclean election. By default the controller checks for such partitions every
# five minutes; here it checks every ten seconds. The report says how many records are lost.
name: allowed-unclean-election
description: A partition's only in-sync replica dies permanently, and an operator allows an unclean election.
seed: 1
runs: 100
duration: 4m

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1, config: { unclean.leader.election.interval.ms: 10000 } }

topics:
  orders:
    partitions: 1
    replication.factor: 2
    config: { min.insync.replicas: 1 }

workload:
  producers:
    - name: shop
      topic: orders
      executor: constant-arrival-rate
      rate: 100/s
  consumers:
    - { name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest } }

timeline:
  - { at: 30s, for: 60s, fault: kill, target: { follower_of: orders/0 } }
  - { at: 85s, fault: kill, target: { leader_of: orders/0 } }
  - { at: 120s, operator: alter_config, topic: orders, config: { unclean.leader.election.enable: true } }

expect:
  loss: some
  during_fault:
    produce_unavailability: { per_partition: "max<=50s" }
    produce_errors: { count: "==0" }
  minimums: { acked: 20000 }
