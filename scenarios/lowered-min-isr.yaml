# The runbook's last resort. Two of three zones are down, every partition has one replica left, and
# min.insync.replicas=2 rejects all writes. Lowering it lets producers continue on one copy until the zones return.
# no_lost_acks does not apply, because the last copy could fail too. Here it does not, and nothing is lost.
name: lowered-min-isr
description: Two zones are down, and an operator lowers min.insync.replicas so that producers can continue.
seed: 1
runs: 100
duration: 4m

cluster:
  zones: [a, b, c, d]
  controllers: { nodes: [a, d, d] }            # d holds no data: the quorum survives
  brokers:
    nodes: [a, b, c]
    config: { min.insync.replicas: 2 }

topics:
  orders:
    partitions: 6
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: shop
      count: 3
      topic: orders
      executor: constant-arrival-rate
      rate: 200/s
      config: { acks: all }

timeline:
  - { at: 30s, for: 100s, fault: zone_outage, target: { zone: b }, mode: kill }
  - { at: 40s, for: 100s, fault: zone_outage, target: { zone: c }, mode: kill }
  - { at: 70s, operator: alter_config, topic: orders, config: { min.insync.replicas: 1 } }
  - { at: 180s, operator: alter_config, topic: orders, config: { min.insync.replicas: 2 } }

expect:
  loss: none
  during_fault:
    produce_unavailability: { per_partition: "max<=45s" }
    produce_errors: { count: "==0" }
  after_heal:
    in_sync_replicas: { reach: 100%, within: 1m }
  minimums: { acked: 40000 }
