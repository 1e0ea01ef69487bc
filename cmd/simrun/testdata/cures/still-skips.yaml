name: strict-reset
duration: 8m
cluster:
  zones: [a]
  controllers: 1
  brokers: { count: 1, config: { log.retention.check.interval.ms: 10s, offsets.topic.replication.factor: 1 } }
topics:
  events: { partitions: 1, replication.factor: 1, config: { retention.ms: 1m, segment.ms: 20s } }
workload:
  producers: [{ name: relay, client: librdkafka, topic: events, rate: 5/s }]
  consumers:
    - { name: forwarder, client: confluent-kafka-python, group: forwarder, topic: events, committed: true, on_error: exit,
        pauses: [{ at: 30s, for: 3m }], config: { auto.offset.reset: error } }
