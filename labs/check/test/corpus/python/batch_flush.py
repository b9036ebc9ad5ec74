"""Correct: exactly once. It collects 200 records or two seconds of them, inserts them with one statement, and commits.

The table has a unique key on the order id. The buffer is flushed when partitions are revoked, and on shutdown.
"""
import json
import os
import signal
import time

import psycopg
from confluent_kafka import Consumer, KafkaException, TopicPartition

database = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
database.execute("CREATE TABLE IF NOT EXISTS payments (order_id text PRIMARY KEY)")
consumer = Consumer({
    "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
    "group.id": "billing",
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
    "heartbeat.interval.ms": 500,
})
buffer, signals = [], []


def flush(*_):
    if not buffer:
        return
    ids = [json.loads(record.value())["id"] for record in buffer]
    database.execute("INSERT INTO payments SELECT unnest(%s::text[]) ON CONFLICT DO NOTHING", [ids])
    ends = {record.partition(): record.offset() + 1 for record in buffer}
    buffer.clear()
    try:
        consumer.commit(offsets=[TopicPartition("orders", *end) for end in ends.items()], asynchronous=False)
    except KafkaException as error:
        print("commit failed:", error, flush=True)


signal.signal(signal.SIGTERM, lambda *_: signals.append(True))
consumer.subscribe(["orders"], on_revoke=flush)
while not signals:
    if not buffer:
        deadline = time.monotonic() + float(os.environ.get("FLUSH_SECONDS", 2))
    record = consumer.poll(0.2)
    if record is not None and not record.error():
        buffer.append(record)
    if len(buffer) >= 200 or time.monotonic() > deadline:
        flush()
flush()
consumer.close()
