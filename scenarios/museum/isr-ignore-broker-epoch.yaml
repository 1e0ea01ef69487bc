# The ISR change is proposed before broker 3 loses power and reaches the controller after it is back. Its fetches are
# held until then, so the leader does not notice what it lacks.
name: isr-ignore-broker-epoch
description: A broker that lost its tail rejoins the ISR on the strength of a fetch from before its restart.
seed: 1
runs: 10
duration: 60s
settle: 30s
known_bugs: [isr-ignore-broker-epoch]

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2 }
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us }

topics:
  orders:
    partitions: 6
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: writer
      count: 3
      spread: zones
      topic: orders
      executor: constant-arrival-rate
      rate: 50/s
      message_size: 200B
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
  consumers:
    - name: reader
      group: readers
      count: 2
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }

timeline:
  - { at: 4s, for: 10s, fault: pause, target: { node: broker-3 } }
  - { at: 13s, for: 11s, fault: hold_rpc, api: AlterPartition, from: { node: broker-1 }, to: active_controller }
  - { at: 15500ms, for: 3s, fault: power_loss, target: { node: broker-3 } }
  - { at: 15500ms, for: 30s, fault: hold_rpc, api: Fetch, from: { node: broker-3 }, to: { node: broker-1 } }
  - { at: 25s, for: 20s, fault: pause, target: { node: broker-1 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
