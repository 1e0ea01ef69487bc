# A share group (KIP-932) works on a queue of jobs, with more workers than partitions. One job in fifty fails and is
# retried. Jobs that always fail go to a dead-letter queue (KIP-1191). A zone loses power, and with it the brokers that
# track a third of the job locks. Later a worker crashes; its jobs are redelivered at once, because its sessions end
# with its connections.
name: work-queue
description: Slow workers share a queue of jobs while a zone loses power and a worker crashes.
seed: 1
runs: 100
duration: 5m

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    # The periodic return of leaders slows writes for a second. In a few seeds it falls just before the deadline below.
    config: { min.insync.replicas: 2, auto.leader.rebalance.enable: false }

topics:
  jobs:
    partitions: 3
    replication.factor: 3
    config: { min.insync.replicas: 2 }
  dlq.jobs:
    partitions: 1
    replication.factor: 3
    config: { min.insync.replicas: 2, errors.deadletterqueue.group.enable: true }

groups:
  workers:
    config:
      share.auto.offset.reset: earliest
      share.record.lock.duration.ms: 15000
      errors.deadletterqueue.topic.name: dlq.jobs
      errors.deadletterqueue.copy.record.enable: true

workload:
  producers:
    - name: shop
      count: 3
      topic: jobs
      executor: constant-arrival-rate
      rate: 60/s
      config: { acks: all, request.timeout.ms: 5000 }
  consumers:
    - name: worker
      group: workers
      share: true
      count: 9
      topic: jobs
      processing_time: 50ms
      release: 2%
      reject: 0.5%
      config: { max.poll.records: 10, share.acquire.mode: record_limit, request.timeout.ms: 5000 }

timeline:
  - { at: 60s, for: 60s, fault: zone_outage, target: { zone: b }, mode: power_loss }
  - { at: 180s, for: 30s, fault: kill, target: { clients: worker-1 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, accepted_once, single_holder, delivery_counts, dead_letters, all_read]
  during_fault:
    produce_unavailability: { per_partition: "max<=15s" }
    fetch_unavailability: { per_partition: "max<=20s" }
  after_heal:
    consumer_lag: { reach: baseline, within: 1m }
    in_sync_replicas: { reach: 100%, within: 2m }
  thresholds:
    e2e_latency: "p99<500ms"
    produce_errors: "==0"
    duplicate_ratio: "<=5%"                    # the jobs that are retried
