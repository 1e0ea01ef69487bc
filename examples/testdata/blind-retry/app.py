"""This service charges each order in a transaction, and retries after any error. If the response to COMMIT is lost, it charges twice.

Its argument is the pause between retries, in seconds. With --fixed, the transaction first looks for the charge.
"""

import json
import os
import sys
import time

import psycopg
from confluent_kafka import Consumer

brokers = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
consumer = Consumer({"bootstrap.servers": brokers, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe(["orders"])
database: psycopg.Connection | None = None


def charge(order_id: int) -> bool:
    global database
    try:
        database = database or psycopg.connect(os.environ["DATABASE_URL"])
        if "--fixed" not in sys.argv or not database.execute("select 1 from charges where id = %s", [order_id]).fetchone():
            database.execute("insert into charges values (%s)", [order_id])
        database.commit()
    except psycopg.Error:
        database = None
    return database is not None


while True:
    record = consumer.poll(1)
    if record is None or record.error():
        continue
    while not charge(json.loads(record.value())["id"]):
        time.sleep(float(sys.argv[1]))
    consumer.commit(record, asynchronous=False)
