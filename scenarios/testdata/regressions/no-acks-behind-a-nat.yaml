name: no-acks-behind-a-nat
description: "A NAT drops the connection between two batches, and a producer with acks=0 goes on writing to it."
duration: 150s

cluster:
  zones: 1
  controllers: 1
  brokers: 1
  network: { idle_timeout: 12s }

topics:
  t: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - { name: p, topic: t, rate: 1/s, batch_records: 20, config: { acks: 0, enable.idempotence: false } }

expect:
  loss: predicted
  minimums: { acked: 0 }
