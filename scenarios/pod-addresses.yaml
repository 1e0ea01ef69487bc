name: pod-addresses
description: "A trap: brokers advertise their IP addresses and all return with new ones; a producer that does not rebootstrap never finds them again."
seed: 1
runs: 100
duration: 150s
settle: 30s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    # One cure is to advertise names, which is what brokers do without this line.
    config: { advertised.listeners: "PLAINTEXT://POD_IP:9092" }

topics:
  events: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }

workload:
  producers:
    - name: app
      topic: events
      executor: constant-arrival-rate
      rate: 20/s
      # The other is rebootstrap, the default since Kafka 4.0.
      config: { metadata.recovery.strategy: none }

timeline:
  - { at: 10s, for: 20s, fault: kill, target: brokers }
  - { at: 20s, fault: dns, target: brokers, change_ip: true }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates]
  stuck: [app]
  thresholds:
    produce_errors: { count: ">=2000" }
