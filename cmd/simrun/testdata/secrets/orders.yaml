# Properties in each form that the loader reads. The old one was ssl.key.password=MADE-UP-COMMENT
name: orders
description: As at postgres://app:MADE-UP-DESCRIPTION@localhost/shop.
duration: 10s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: |
      ssl.keystore.password=MADE-UP-STORE
      delegation.token.secret.key=MADE-UP-TOKEN-KEY
      windtunnel.object.store.secret.key=MADE-UP-S3
      listener.name.external.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \
        user_shop="MADE-UP-USER";
topics:
  orders: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - name: shop
      topic: orders
      rate: 5/s
      config:
        acks: all
        sasl.jaas.config: 'org.apache.kafka.common.security.plain.PlainLoginModule required username="shop" password="MADE-UP-LOGIN";'
        schema.registry.url: https://shop:MADE-UP-REGISTRY@registry.invalid
        ssl.keystore.key: |
          MADE-UP-KEY-1
          MADE-UP-KEY-2
  consumers:
    - { name: billing, group: billing, topic: orders, config: [basic.auth.user.info=billing:MADE-UP-LIST] }
