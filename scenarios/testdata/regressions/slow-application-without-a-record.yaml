name: slow-application-without-a-record
description: "A NAT keeps a copier's transactions from ending, beside a slow_application that never gets a record."
seed: 302
duration: 17s
settle: 75s

cluster:
  zones: [b, d, e]
  controllers: { nodes: [d] }
  brokers:
    nodes: [b, e]
    config:
      offsets.topic.replication.factor: 2
      transaction.state.log.replication.factor: 2
    liveness_probe: { kill_unless_serving_after: 23s }
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 1ms, jitter: 1ms, bandwidth: 1Gbit }
    interface: 100Mbit
    idle_timeout: 8s
    dns_cache: 5s
  disks: { write_latency: 0ns, sync_latency: 10ms, queue_depth: 1, flush: "every 20" }

topics:
  t1: { partitions: 1, replication.factor: 1 }
  t2: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - name: p1
      topic: t1
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        - { duration: 11s, target: 0/s }
      message_size: 32B
      keys: { distribution: zipf, cardinality: 15 }
      tombstones: 40%
      batch_records: 1
  consumers:
    - name: c1
      group: g1
      topic: [t1]
      copy_to: t2
      on_poison_pill: skip
      instance_ids: true
      config: { group.protocol: consumer, retry.backoff.ms: 10, max.poll.interval.ms: 15000 }

timeline:
  - { at: 3484ms, for: 2505ms, fault: slow_application, target: { clients: c1 }, processing_time: 1s }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 1 }

checks:
  porcupine: 100%
