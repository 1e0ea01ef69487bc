# A topic is deleted and created again while its clients run. The result is a different topic with the same name
# (KIP-516), and no broker may confuse the two.
name: recreated-topic
description: A topic is deleted under load and recreated with more partitions, while a broker that still has the old one is down.
seed: 1
runs: 100
duration: 150s
settle: 30s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1, config: { min.insync.replicas: 2 } }

topics:
  prices:
    partitions: 3
    replication.factor: 3
    config: { min.insync.replicas: 2 }
  orders:
    partitions: 3
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: feed
      count: 3
      topic: prices
      executor: constant-arrival-rate
      rate: 100/s
      message_size: 200B
      config: { acks: all, linger.ms: 20 }
    - name: checkout
      count: 2
      topic: orders
      executor: constant-arrival-rate
      rate: 50/s
      message_size: 200B
      config: { acks: all }
  consumers:
    - name: shop
      group: shop
      count: 3
      topic: [prices, orders]
      config: { auto.offset.reset: earliest, enable.auto.commit: false }
    - name: search
      group: search
      count: 2
      topic: prices
      config: { auto.offset.reset: earliest, group.protocol: consumer }

timeline:
  # The broker returns with the log and metadata of the deleted topic.
  - { at: 30s, for: 30s, fault: kill, target: { node: broker-3 } }
  # Producers learn of the change late and keep writing to the topic that they know.
  - { at: 44s, for: 3s, fault: hold_rpc, api: Metadata, from: { clients: feed }, to: brokers }
  - { at: 45s, operator: recreate_topic, topic: prices, partitions: 4 }
  # The new topic's leader dies, and its successor must have all of its records.
  - { at: 80s, for: 15s, fault: kill, target: { leader_of: prices/0 } }
  # A consumer that was committing during the deletion commits to the new topic with the old topic's leader epoch. A
  # Java consumer then reads nothing until the partition reaches that epoch and the consumer refreshes its metadata.
  - { at: 105s, operator: rolling_restart }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind, single_owner]
  after_heal:
    in_sync_replicas: { reach: 100%, within: 1m }
    consumer_lag: { reach: baseline, within: 1m }
