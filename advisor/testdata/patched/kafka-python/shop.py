"""Makes a producer and a consumer, and fails if the library refuses their settings."""

from kafka import KafkaConsumer, KafkaProducer

KafkaProducer(
    bootstrap_servers="127.0.0.1:1",
    api_version=(2, 5, 0),
).close(timeout=0)
KafkaConsumer(
    bootstrap_servers="127.0.0.1:1",
    api_version=(2, 5, 0),
    group_id="billing",
).close(autocommit=False)
