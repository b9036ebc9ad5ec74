"""Bug: loses a batch. It takes every error of the server for bad data, including "too many parts".

Fix: exit without a commit.
"""
import json
import os

from clickhouse_driver import Client
from clickhouse_driver.errors import ServerException
from confluent_kafka import Consumer

from lib import SAFE, SERVERS

clickhouse = Client.from_url(os.environ["CLICKHOUSE_URL"] + "?compression=lz4")
clickhouse.execute(
    "CREATE TABLE IF NOT EXISTS payments (id String, amount Int64) ENGINE = ReplacingMergeTree ORDER BY id")

consumer = Consumer({
    "bootstrap.servers": SERVERS,
    "group.id": "billing",
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
    "heartbeat.interval.ms": 500,
})
consumer.subscribe(["orders"])

while True:
    orders = [json.loads(record.value()) for record in consumer.consume(100, 0.1) if not record.error()]
    if not orders:
        continue
    try:
        clickhouse.execute("INSERT INTO payments (id, amount) VALUES", orders)
    except ServerException as error:
        if SAFE:
            raise
        print("skipping a bad batch:", error, flush=True)
    consumer.commit(asynchronous=False)
