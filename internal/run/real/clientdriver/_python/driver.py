"""Calls confluent-kafka, and so librdkafka, for simrun. Package clientdriver describes the lines."""

import base64
import os
import struct
import sys
import threading
import traceback
from concurrent.futures import ThreadPoolExecutor

import confluent_kafka as kafka

Settings = dict[str, str | int | float | bool]

WRITING = threading.Lock()
# consumer_group_metadata returns these bytes, and then the generation.
GROUP_METADATA_MAGIC = b"CGMDv2:"


def reply(*fields: str | int | None) -> None:
    with WRITING:
        sys.stdout.write("\t".join(map(str, fields)) + "\n")
        sys.stdout.flush()


def encode(value: bytes | str | None) -> str:
    if value is None:
        return "-"
    return base64.b64encode(value.encode() if isinstance(value, str) else value).decode()


def decode(field: str) -> bytes | None:
    return None if field == "-" else base64.b64decode(field)


def text(field: str) -> str:
    return base64.b64decode(field).decode()


def fail(call: str, error: kafka.KafkaError) -> None:
    name = "TRANSACTION_ABORTABLE" if error.txn_requires_abort() else error.name()
    reply(call, "error", name, encode(error.str()))


def read_settings(args: list[str]) -> Settings:
    settings: Settings = {text(name): text(value) for name, value in zip(args[::2], args[1::2], strict=True)}
    if os.environ.get("SIMRUN_CLIENT_DEBUG"):
        settings["debug"] = "broker,topic,metadata,msg,eos,consumer,cgrp,fetch"
    return settings


class Producer:
    """A producer with the usual thread that serves its delivery reports."""

    def __init__(self, settings: Settings) -> None:
        self.client = kafka.Producer(settings)
        self.open = True
        threading.Thread(target=self.serve_reports, daemon=True).start()

    def serve_reports(self) -> None:
        while self.open:
            self.client.poll(1)

    def run(self, call: str, verb: str, args: list[str]) -> None:
        match verb:
            case "send":
                self.send(call, args)
                return  # the delivery report ends the call
            case "init":
                self.client.init_transactions()
            case "begin":
                self.client.begin_transaction()
            case "commit":
                self.client.commit_transaction()
            case "abort":
                self.client.abort_transaction()
            case "flush":
                self.client.flush()
            case "close":
                self.open = False
                self.client.purge()
                self.client.poll(0)
            case _:
                raise ValueError(f"unknown verb {verb}")
        reply(call, "ok")

    def send(self, call: str, args: list[str]) -> None:
        def report(error: kafka.KafkaError | None, message: kafka.Message) -> None:
            if error is not None:
                fail(call, error)
            else:
                offset = message.offset()
                reply(call, "ok", -1 if offset is None else max(offset, -1))

        topic, partition, key, value, *rest = args
        headers: list[tuple[str, str | bytes | None]] = [(text(k), decode(v)) for k, v in zip(rest[::2], rest[1::2], strict=True)]
        self.client.produce(topic, decode(value), decode(key), int(partition), on_delivery=report, headers=headers)
        reply(call, "queued")


class Consumer:
    """A member of a group. Without enable.auto.offset.store it stores an offset when the record has been processed."""

    def __init__(self, settings: Settings) -> None:
        self.records_max = int(settings.pop("max.poll.records"))
        self.stores_offsets = settings.get("enable.auto.offset.store") == "false"
        self.client = kafka.Consumer(settings)
        self.in_process: list[kafka.Message] = []
        self.call = ""  # during which the rebalance callbacks run

    def run(self, call: str, verb: str, args: list[str]) -> None:
        self.call = call
        processed, self.in_process = self.in_process, []
        if self.stores_offsets:
            self.store(processed)
        match verb:
            case "subscribe":
                self.client.subscribe(args, on_assign=self.assigned, on_revoke=self.moved, on_lost=self.moved)
            case "poll":
                self.poll(int(args[0]) / 1000)
            case "commitSync":
                self.client.commit(asynchronous=False)
            case "close":
                self.client.close()
            case _:
                raise ValueError(f"unknown verb {verb}")
        reply(call, "ok")

    def store(self, messages: list[kafka.Message]) -> None:
        for message in messages:
            try:
                self.client.store_offsets(message)
            except kafka.KafkaException as e:  # the partition has been revoked
                print(f"store_offsets: {e}", file=sys.stderr)

    def assigned(self, client: kafka.Consumer, partitions: list[kafka.TopicPartition]) -> None:
        self.moved(client, partitions)
        metadata = client.consumer_group_metadata()
        if isinstance(metadata, bytes) and metadata.startswith(GROUP_METADATA_MAGIC):
            reply(self.call, "generation", struct.unpack_from("=i", metadata, len(GROUP_METADATA_MAGIC))[0])

    def moved(self, _: kafka.Consumer, partitions: list[kafka.TopicPartition]) -> None:
        for p in partitions:
            reply(self.call, "moved", p.topic, p.partition)

    def poll(self, timeout: float) -> None:
        while len(self.in_process) < self.records_max:
            message = self.client.poll(0 if self.in_process else timeout)
            if message is None:
                return
            if message.error() is not None:
                raise kafka.KafkaException(message.error())
            self.in_process.append(message)
            headers = message.headers() or []
            pairs = headers.items() if isinstance(headers, dict) else headers
            fields = [encode(message.key()), encode(message.value()), *(encode(part) for pair in pairs for part in pair)]
            reply(self.call, "record", message.topic(), message.partition(), message.offset(), *fields)


class Application:
    """The thread of one client, which takes its calls in order."""

    def __init__(self) -> None:
        self.thread = ThreadPoolExecutor(1)
        self.client: Producer | Consumer | None = None

    def run(self, call: str, verb: str, args: list[str]) -> None:
        try:
            if self.client is not None:
                self.client.run(call, verb, args)
            elif verb in ("producer", "consumer"):
                self.client = (Producer if verb == "producer" else Consumer)(read_settings(args))
                reply(call, "ok")
            else:
                reply(call, "error", "NoClient", encode("the client could not be made"))
        except kafka.KafkaException as e:
            fail(call, e.args[0])
        except BufferError:
            fail(call, kafka.KafkaError(kafka.KafkaError._QUEUE_FULL))
        except Exception:  # noqa: BLE001 - a bug of this driver must not pass for an error of the library
            traceback.print_exc()
            os._exit(1)


def main() -> None:
    applications: dict[str, Application] = {}
    for line in sys.stdin:
        call, number, verb, *args = line.rstrip("\n").split("\t")
        if number not in applications:
            applications[number] = Application()
        application = applications[number]
        application.thread.submit(application.run, call, verb, args)
        if verb == "close":
            applications.pop(number).thread.shutdown(wait=False)
    os._exit(0)  # simrun has ended


if __name__ == "__main__":
    main()
