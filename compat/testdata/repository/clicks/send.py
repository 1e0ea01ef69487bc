from confluent_kafka import Producer

producer = Producer({"bootstrap.servers": "bus:9092", "acks": 1})
producer.produce("clicks", b"home")
producer.flush()
