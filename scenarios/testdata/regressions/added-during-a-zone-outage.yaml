# Rule: A broker that is added to a zone that is down starts when the zone returns.
name: added-during-a-zone-outage
seed: 1
duration: 25s
cluster: { behavior: windtunnel, zones: [a], controllers: { nodes: [a] }, brokers: { per_zone: 2, config: { offsets.topic.replication.factor: 2 } } }
topics: { orders: { partitions: 2, replication.factor: 2 } }
workload: { producers: [{ name: shop, topic: orders, rate: 10/s }] }
timeline:
  - { at: 3s, for: 8s, fault: zone_outage, target: { zone: a } }
  - { at: 4s, operator: add_brokers, zones: [a] }
  - { at: 7s, fault: disk, target: { nodes: [broker-1, broker-3] }, lose: true }
expect: { loss: predicted }
