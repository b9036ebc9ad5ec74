"""Bug: loses a message.

SET NX marks the order as seen before the payment is written. After a crash between the two calls, the redelivered
message is skipped as a duplicate.
"""
import json
import os

import redis
from confluent_kafka import Consumer

store = redis.Redis.from_url(os.environ["REDIS_URL"])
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
    if store.set(f"seen:{order_id}", 1, nx=True, ex=86400):
        store.rpush("payments", order_id)
    consumer.commit(message, asynchronous=False)
