name: rejected-with-a-full-buffer
description: "Leaders with wrong clocks reject every batch, so slowly that other records find the producer's buffer full."
seed: 7131895
duration: 6s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a, b, c, d, e]
  controllers: { count: 1 }
  brokers: { per_zone: 1 }
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 30ms, jitter: 9ms }
    interface: 100Mbit
    dns_cache: 0ns
  disks: { sync_latency: 10ms, queue_depth: 1, count: 2 }
  offsets_history: { size: 100MB }
  transactions_history: { size: 100MB }

topics:
  t1: { partitions: 2, replication.factor: 4 }

quotas:
  - { client: p1, producer_byte_rate: 500kB }

workload:
  producers:
    - name: p1
      topic: t1
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        - { duration: 1s, target: 28/s }
      message_size: 36B
      keys: { distribution: sequential, cardinality: 226 }
      batch_records: 7
    - name: p3
      zone: e
      topic: t1
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        - { duration: 2s, target: 200/s }
      message_size: 516B
      keys: { distribution: hot, cardinality: 449 }
      tombstones: 5%
      batch_records: 7
      config:
        max.in.flight.requests.per.connection: 1
        request.timeout.ms: 5000
        buffer.memory: 200000

timeline:
  - { at: 4148ms, fault: clock, target: all, bump: "-2488579200ms" }
  - { at: 1s, fault: dns, target: minority, change_ip: true }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 2 }

checks:
  porcupine: 100%
