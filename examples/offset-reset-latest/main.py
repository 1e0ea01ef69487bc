"""This consumer leaves auto.offset.reset at latest, and so skips whatever arrives before its group has a committed offset.

With --fixed it starts at the earliest record.
"""
import os
import signal
import sys
import threading

from confluent_kafka import Consumer

stopped = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopped.set())
processed = open(os.environ["SIMRUN_PROCESSED"], "ab", buffering=0)

config = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "group.id": "audit", "auto.commit.interval.ms": 500}
if "--fixed" in sys.argv:
    config["auto.offset.reset"] = "earliest"  # BUG: the default is latest.
consumer = Consumer(config)
consumer.subscribe(["orders"])

while not stopped.is_set():
    order = consumer.poll(0.1)
    if order is not None and not order.error():
        processed.write(f"{order.topic()} {order.partition()} {order.offset()}\n".encode())
consumer.close()
