# Rule: A leader that does not yet know that its topic is deleted may lose the remote part of its log.
name: leader-of-a-deleted-tiered-topic
description: "A tiered topic is deleted while its leader is cut off from the controllers."
seed: 15
duration: 12s
settle: 75s

cluster:
  zones: [a]
  controllers: { count: 3 }
  brokers:
    nodes: [a, a, a, a, a, a, a, a, a]
    config:
      log.retention.check.interval.ms: 5000
      controller.quorum.fetch.timeout.ms: 1000
      remote.log.storage.system.enable: true
      remote.log.manager.task.interval.ms: 300
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 25ms, p99: 135ms, bandwidth: 1Gbit }
    interface: 100Mbit
    dns_cache: 0ns
  disks: { write_latency: 0ns, sync_latency: 10ms, queue_depth: 1, flush: before_ack }

topics:
  t2:
    partitions: 1
    replication.factor: 1
    config: { remote.storage.enable: true, segment.ms: 2000, local.retention.ms: 6000 }

workload:
  producers:
    - name: p1
      topic: t2
      executor: constant-arrival-rate
      rate: 1/s
      message_size: 32B
      keys: { distribution: zipf, cardinality: 186 }
      tombstones: 5%

timeline:
  - { at: 3002ms, operator: recreate_topic, gap: 1s, topic: t2, partitions: 8 }
  - { at: 1s, fault: reset_connections, target: brokers }
  - at: 4078ms
    for: 6719ms
    fault: partition
    between: [[broker-1, broker-3, broker-8], [broker-2, broker-4, broker-6, broker-7, controller-1, controller-2]]
  - { at: 3002ms, for: 2s, fault: pause, target: active_controller }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 3 }

checks:
  porcupine: 100%
