"""Bug: loses a message (librdkafka#1122).

librdkafka stores a message's offset when poll() returns it, and a background thread commits it. A crash after that
commit and before the write skips the message.
"""
import json
import os

import redis
from confluent_kafka import Consumer

host, port = os.environ["REDIS_ADDR"].split(":")
store = redis.Redis(host=host, port=int(port))
consumer = Consumer({
    "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
    "group.id": "billing",
    "auto.offset.reset": "earliest",
})
consumer.subscribe(["orders"])

while True:
    message = consumer.poll(1.0)
    if message is None:
        continue
    if message.error():
        print("consumer error:", message.error())
        continue
    store.rpush("payments", json.loads(message.value())["id"])
