name: mistakes
duration: 10s
cluster: { zones: 3, controllers: 3, brokers: { count: 3, config: { ssl.keystore.password: MADE-UP-BESIDE, num.partitions: many } } }
topics:
  orders:
    partitions: 1
    sasl.password: MADE-UP-MISPLACED
workload:
  producers:
    - name: shop
      topic: orders
      rate: 5/s
      config:
        ssl.keystore.pasword: MADE-UP-TYPO
