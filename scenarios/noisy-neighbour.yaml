name: noisy-neighbour
description: A tenant tries to write and read ten times its quota. The shop beside it hardly notices, even when a broker dies.
seed: 1
runs: 100
duration: 2m
settle: 30s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us }
    interface: 150Mbit
  disks: { write_latency: 200us }

topics:
  orders: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }
  clicks: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }

quotas:
  - { client: tenant, producer_byte_rate: 300kB, consumer_byte_rate: 300kB } # from each of three brokers, or from two

workload:
  producers:
    - name: shop
      count: 3
      topic: orders
      executor: constant-arrival-rate
      rate: 150/s
      message_size: 512B
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
    - name: tenant
      count: 6
      topic: clicks
      executor: constant-vus
      vus: 600
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
  consumers:
    - name: billing
      group: billing
      count: 3
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }
    - name: reports
      group: reports
      count: 3
      topic: clicks
      config: { client.id: tenant, auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }

timeline:
  - { at: 40s, for: 20s, fault: kill, target: { leader_of: clicks/0 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind, single_owner]
  recovery: 15s
  during_fault:
    under_min_isr_time: "max<=0s"
  # Without the quotas the shop's p95 is about 300ms. Its p99 is high even with them: a quota lets the first burst through.
  thresholds:
    produce_latency: { shop: "p95<60ms" }
    e2e_latency: { billing: "p95<100ms" }
    produce_throughput: { tenant: [">=500kB", "<=1100kB"] }
    fetch_throughput: { reports: [">=500kB", "<=1100kB"] }
    produce_throttle_time: { tenant: "max>0s", shop: "max<=0s" }
    fetch_throttle_time: { reports: "max>0s", billing: "max<=0s" }
    isr_shrinks: "==0"
    produce_errors: "==0"
  minimums: { acked: 80000 }
