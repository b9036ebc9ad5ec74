"""The plain mode of Consumers.java, on librdkafka. With "delay:SECONDS", it waits until a record is that old."""
import os
import sys
import threading
import time

from confluent_kafka import Consumer


def consume(topics, mode, *settings):
    consumer = Consumer(dict(each.split("=") for each in settings))
    consumer.subscribe(topics.split(","))
    while True:
        message = consumer.poll(0.2)
        if message is None or message.error():
            continue
        if mode.startswith("delay:"):
            time.sleep(max(0, message.timestamp()[1] / 1000 + int(mode.split(":")[1]) - time.time()))
        number, ms = message.value().split()[:2]
        time.sleep(int(ms) / 1000)
        os.write(1, number + b"\n")


for line in sys.stdin:
    threading.Thread(target=consume, args=line.split(), daemon=True).start()
