name: tiny
description: One broker takes a little load.
duration: 3s
settle: 5s
cluster:
  zones: [a]
  controllers:
    per_zone: 1
  brokers:
    per_zone: 1
    config:
      offsets.topic.replication.factor: 1
topics:
  orders:
    partitions: 2
    replication.factor: 1
    config:
      retention.ms: 604800000
workload:
  producers:
    - name: shop
      topic: orders
      executor: constant-arrival-rate
      rate: 1000/s
      message_size: 100B
      config:
        acks: all
        bootstrap.servers: kafka-1:9092,kafka-2:9092
        key.serializer: org.apache.kafka.common.serialization.StringSerializer
        value.serializer: io.confluent.kafka.serializers.KafkaAvroSerializer
        schema.registry.url: http://registry:8081
        security.protocol: SASL_SSL
        sasl.mechanism: PLAIN
        client.id: order-service
        compression.type: lz4
        retries: 2147483647
        linger.ms: 5
        enable.idempotence: true
        batch.size: 16384
expect:
  thresholds:
    produce_latency: "p99<50ms"
