"""Bug: loses an amount from a total.

Each order is written in two steps, as in an outbox, so a missing effect may only be late. The second step marks it as
paid before the total grows. After a failure between the two calls, the redelivered message is skipped.
Fix: do both in one script.
"""
import json
import os

import redis
from confluent_kafka import Consumer

store = redis.Redis.from_url(os.environ["REDIS_URL"])
pay_once = store.register_script("""
if redis.call('HSETNX', KEYS[1], 'paid', 'yes') == 1 then redis.call('INCRBY', KEYS[2], ARGV[1]) end
""")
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
    order = json.loads(message.value())
    key = f"order:{order['id']}"
    store.hset(key, "received", "yes")
    if os.environ.get("SAFE") == "1":
        pay_once(keys=[key, "revenue"], args=[order["amount"]])
    elif store.hsetnx(key, "paid", "yes"):
        store.incrby("revenue", order["amount"])
    consumer.commit(message, asynchronous=False)
