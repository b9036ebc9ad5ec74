"""Correct: exactly once and in order, on the KIP-848 protocol with auto-commit.

One Lua script records the order id and the payment atomically. The offset is stored only after the script has run.
A Redis error ends the process, and the next instance resumes at the last stored offset.
"""
import json
import os
import signal

import redis
from confluent_kafka import Consumer, KafkaError, KafkaException

store = redis.Redis.from_url(os.environ["REDIS_URL"])
pay_once = store.register_script("""
if redis.call('SADD', KEYS[1], ARGV[1]) == 1 then redis.call('RPUSH', KEYS[2], ARGV[1]) end
""")
consumer = Consumer({
    "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
    "group.id": "billing",
    "group.protocol": "consumer",
    "auto.offset.reset": "earliest",
    "enable.auto.offset.store": False,
})
running = True


def stop(*_):
    global running
    running = False


signal.signal(signal.SIGTERM, stop)
signal.signal(signal.SIGINT, stop)
consumer.subscribe(["orders"])
try:
    while running:
        message = consumer.poll(1.0)
        if message is None:
            continue
        if message.error():
            if message.error().fatal():
                raise KafkaException(message.error())
            print("consumer error:", message.error())
            continue
        pay_once(keys=["seen", "payments"], args=[json.loads(message.value())["id"]])
        try:
            consumer.store_offsets(message)
        except KafkaException as error:
            # _STATE means that the partition was revoked. Its new owner receives the message again.
            if error.args[0].code() != KafkaError._STATE:
                raise
finally:
    consumer.close()
