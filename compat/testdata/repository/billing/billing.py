from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, NewTopic

from vault import lookup

admin = AdminClient({"bootstrap.servers": "bus:9092"})
admin.create_topics([NewTopic("invoices", num_partitions=3, replication_factor=lookup("copies"))])

producer = Producer({"bootstrap.servers": "bus:9092", "enable.idempotence": lookup("once"), "acks": lookup("safety")})
producer.produce("invoices", b"paid")
producer.flush()
