name: one-restart-for-each-failed-file
description: "Failed write-backs surface in recovery, after the disk has healed, and must not cost a restart each."
seed: 30832178
duration: 23s
settle: 75s

cluster:
  zones: [c]
  controllers: { count: 1 }
  brokers:
    nodes: [c]
    config:
      transaction.state.log.replication.factor: 1
      transaction.state.log.min.isr: 1
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 12ms, jitter: 8ms, bandwidth: 1Gbit }
    links:
      - { between: [c, c], link: { latency: 21ms } }
    interface: 100Mbit
    flow: 100Mbit
    dns_cache: 5s
  disks: { sync_latency: 0ns, queue_depth: 1 }
  offsets_history: { size: 100MB }
  transactions_history: { size: 100MB }

topics:
  t1: { partitions: 7, replication.factor: 1, config: { preallocate: true } }

workload:
  producers:
    - name: p1
      topic: t1
      executor: constant-arrival-rate
      rate: 1/s
      message_size: 32B
      keys: { distribution: hot, cardinality: 22 }
      tombstones: 5%
      transaction: { every: 2ms, abort: 30% }
      start_at: 6s

timeline:
  - { at: 7238ms, for: 14063ms, fault: disk, target: { random: 1 }, error: 82% }

expect:
  loss: predicted
  after_heal: { online_partitions: { reach: 100%, within: 70s } }
  minimums: { acked: 0, faults: 1 }

checks:
  porcupine: 100%
