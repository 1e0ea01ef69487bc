name: broken
seed: 1
duration: 2m

cluster:
  zones: [a, b, c, d]
  brokers: { nodes: [a, b, c] }
  controllers: { nodes: [a, b, c] }
  network:
    links:
      - { between: [a, d], link: { latency: 40ms } }

topics:
  orders: { partitions: 6, replication.factor: 3 }

workload:
  producers:
    - name: writer
      zone: a
      topic: orders
      executor: constant-arrival-rate
      rate: 100/s
      message_size: 100B
