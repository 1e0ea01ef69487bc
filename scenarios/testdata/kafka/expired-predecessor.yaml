# A network partition outlasts delivery.timeout.ms of the first of two batches in flight. The leader rejects the second batch
# as out of order, and TCP then retransmits both batches on the closed connection, before the producer sends the second batch
# in a new epoch. Only two batches are in flight, because a broker reads no more requests from a closed connection.
name: expired-predecessor
seed: 1
duration: 100s
settle: 90s

cluster:
  zones: [a, b, c]
  controllers: { count: 3 }
  brokers: { count: 3 }
  network: { same_zone: { latency: 250us }, cross_zone: { latency: 1ms } }

topics:
  orders: { partitions: 1, replication.factor: 2 }

workload:
  producers:
    - name: app
      topic: orders
      executor: constant-arrival-rate
      rate: 6/m
      message_size: 32B
      config: { delivery.timeout.ms: 45000, request.timeout.ms: 15000, retry.backoff.ms: 5000, retry.backoff.max.ms: 5000 }

timeline:
  - { at: 9s, for: 46500ms, fault: partition, between: [[app-1], [broker-1, broker-2, broker-3]] }
