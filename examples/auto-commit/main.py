"""This consumer hands records to a thread pool while auto-commit goes on, and so loses what the pool holds in a crash.

With --fixed, auto-commit gets only the offsets of finished work.
"""
import collections
import concurrent.futures
import os
import signal
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaException

fixed = "--fixed" in sys.argv
stopped = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopped.set())
processed = open(os.environ["SIMRUN_PROCESSED"], "ab", buffering=0)

consumer = Consumer({
    "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
    "group.id": "mailer",
    "auto.offset.reset": "earliest",
    "auto.commit.interval.ms": 200,
    "enable.auto.offset.store": not fixed,  # BUG: by default, a record counts as done once poll() has returned it.
    "session.timeout.ms": 2000,
    "heartbeat.interval.ms": 300,
})
consumer.subscribe(["orders"])


def send_mail(order):
    time.sleep(0.4)  # a slow mail server
    processed.write(f"{order.topic()} {order.partition()} {order.offset()}\n".encode())
    return order


running = collections.deque()
with concurrent.futures.ThreadPoolExecutor(32) as pool:
    while running or not stopped.is_set():
        order = consumer.poll(0.05)
        if order is not None and not order.error():
            running.append(pool.submit(send_mail, order))
        while running and running[0].done():  # in the order of the polls, so that no offset passes unfinished work
            done = running.popleft().result()
            if fixed:
                try:
                    consumer.store_offsets(done)
                except KafkaException:
                    pass  # The partition has another owner, which processes the record again.
consumer.close()
