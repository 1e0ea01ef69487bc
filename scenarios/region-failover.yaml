name: region-failover
description: The main region loses power for good, and its clients move to the standby that MirrorMaker 2 has been filling.
duration: 90s

clusters:
  main: { zones: 3, controllers: 3, brokers: { count: 3, config: { min.insync.replicas: 2 } } }
  standby: { zones: 3, controllers: 3, brokers: { count: 3, config: { min.insync.replicas: 2 } } }
links:
  - { between: [main, standby], latency: 35ms }   # one way

topics:
  orders: { cluster: main, partitions: 3, replication.factor: 3 }

mirrors:
  - name: mm2
    from: main
    to: standby
    config:
      replication.factor: 3
      sync.group.offsets.enabled: true          # without it the standby has no offsets for the group
      emit.checkpoints.interval.seconds: 5      # both intervals are 60 by default
      sync.group.offsets.interval.seconds: 5

workload:
  producers:
    - { name: shop, topic: orders, rate: 100/s }
  consumers:
    # With latest, the group would miss what the shop writes to the standby while the group forms.
    - { name: billing, group: billing, topic: orders, count: 2, config: { auto.offset.reset: earliest } }

timeline:
  - { at: 50s, fault: power_loss, target: { cluster: main } }
  - { at: 60s, operator: fail_over, to: standby, offsets: synced }

expect:
  during_fault:
    recovery_point: "max<1s"
    recovery_time: "max<20s"
    redelivered_records: "count<2500"
    skipped_records: "count==0"
