name: hold-endtxn
duration: 20s
cluster: { zones: [a, b, c], controllers: { per_zone: 1 }, brokers: { per_zone: 1 } }
topics:
  t: { partitions: 3, replication.factor: 3 }
workload:
  producers:
    - { name: p, topic: t, executor: constant-arrival-rate, rate: 10/s, transaction: { every: 1s } }
timeline:
  - { at: 5s, for: 5s, fault: hold_rpc, api: EndTxn, from: { clients: p }, to: brokers }
