"""Runs librdkafka's clients for the command measure. The type clientCommand in client_process.go describes the lines."""

import json
import os
import sys
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass

import confluent_kafka as kafka

STOPPING = threading.Event()


@dataclass
class Command:
    verb: str
    broker: str
    topic: str
    partitions: int
    rate: int
    burst: int
    bytes: int
    linger: int
    keyed: bool


def producer_loop(command: Command) -> Callable[[], None]:
    producer = kafka.Producer({"bootstrap.servers": command.broker, "linger.ms": command.linger})
    value = os.urandom(command.bytes)
    for partition in range(command.partitions):
        producer.produce(command.topic, value, None, partition)
    producer.flush()

    def loop() -> None:
        due = time.monotonic()
        while not STOPPING.is_set():
            time.sleep(max(due - time.monotonic(), 0))
            for i in range(command.burst):
                producer.produce(command.topic, value, None, i % command.partitions)
            producer.poll(0)
            due += 1 / command.rate
        producer.flush()

    return loop


def consumer_loop(command: Command) -> Callable[[], None]:
    consumer = kafka.Consumer({"bootstrap.servers": command.broker, "group.id": "measure", "enable.auto.commit": False})
    partitions = [kafka.TopicPartition(command.topic, partition) for partition in range(command.partitions)]
    for partition in partitions:
        _, partition.offset = consumer.get_watermark_offsets(partition)
    consumer.assign(partitions)

    def loop() -> None:
        while not STOPPING.is_set():
            consumer.consume(500, 0.01)
        consumer.close()

    return loop


def main() -> None:
    loops = {"produce": producer_loop, "consume": consumer_loop}
    threads: list[threading.Thread] = []
    for line in sys.stdin:
        command = Command(**json.loads(line))
        if command.verb == "stop":
            STOPPING.set()
            while threads:
                threads.pop().join()
            STOPPING.clear()
        else:
            threads.append(threading.Thread(target=loops[command.verb](command), daemon=True))
            threads[-1].start()
        print("reply {}", flush=True)


if __name__ == "__main__":
    main()
