"""Bug: processes a message twice, but only when two instances overlap.

It looks the order up and then inserts it, with no unique constraint. An instance that stalls after the lookup and loses
its partition inserts a row that the new owner has also inserted.
"""
import json
import os

import psycopg
from confluent_kafka import Consumer

database = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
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
    order_id = json.loads(message.value())["id"]
    if database.execute("SELECT 1 FROM payments WHERE order_id = %s", [order_id]).fetchone() is None:
        database.execute("INSERT INTO payments (order_id) VALUES (%s)", [order_id])
    consumer.commit(message, asynchronous=False)
