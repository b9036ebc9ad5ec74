"""Bug: processes a message twice.

The deduplication key is the partition and offset. That covers redelivery, but not a producer retry that wrote the same
order at two offsets.
"""
import json
import os
import sqlite3

from confluent_kafka import Consumer

database = sqlite3.connect(os.environ["SQLITE_FILE"], timeout=30)
consumer = Consumer({
    "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
    "group.id": "billing",
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
})
consumer.subscribe(["orders"])

while True:
    message = consumer.poll(1.0)
    if message is None or message.error():
        continue
    position = f"{message.topic()}/{message.partition()}/{message.offset()}"
    with database:
        if database.execute("INSERT OR IGNORE INTO inbox (id) VALUES (?)", [position]).rowcount == 1:
            database.execute("INSERT INTO payments (order_id) VALUES (?)", [json.loads(message.value())["id"]])
    consumer.commit(message, asynchronous=False)
