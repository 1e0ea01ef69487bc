# The network holds the producer's requests for a little longer than delivery.timeout.ms. A batch expires while the next one
# is in flight, the producer sends that one again in a new epoch, and then the held requests arrive.
name: expired-predecessor
seed: 8998
duration: 40s
settle: 90s

cluster:
  zones: [a, b, c]
  controllers: { count: 3 }
  brokers: { count: 3 }
  network: { same_zone: { latency: 250us }, cross_zone: { latency: 1ms } }

topics:
  orders: { partitions: 6, replication.factor: 2 }

workload:
  producers:
    - name: app
      topic: orders
      executor: constant-arrival-rate
      rate: 30/s
      message_size: 32B
      keys: { distribution: uniform }
      config: { delivery.timeout.ms: 30000, request.timeout.ms: 10000 }

timeline:
  - { at: 7200ms, for: 31600ms, fault: hold_rpc, api: Produce, from: { clients: app-1 }, to: brokers }
