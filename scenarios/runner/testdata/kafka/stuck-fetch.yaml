name: stuck-fetch
description: Two brokers cannot reach each other for 13 s. TCP then backs off for 12 s more, unless the follower gives its Fetch up.
duration: 32s
cluster:
  zones: [a]
  controllers: { count: 1 }
  brokers:
    count: 2
    config: { offsets.topic.replication.factor: 2, offsets.topic.num.partitions: 1, replica.socket.timeout.ms: 3000 }
topics:
  orders: { partitions: 1, replication.factor: 2 }
workload:
  producers: [{ name: shop, topic: orders, rate: 10/s }]
timeline:
  - { at: 2s, for: 13s, fault: partition, between: [[broker-1], [broker-2]] }
