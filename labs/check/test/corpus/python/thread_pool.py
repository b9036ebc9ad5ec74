"""Bug: loses messages.

The poll loop hands each record to a thread pool and commits without waiting for the pool. A crash loses the queued
and running tasks.
"""
import os
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor

from kafka import KafkaConsumer


def charge(body):
    request = urllib.request.Request(os.environ["PAYMENTS_URL"], body, {"Content-Type": "application/json"})
    while True:
        try:
            urllib.request.urlopen(request, timeout=30).close()
            return
        except OSError as error:
            print("retrying:", error)
            time.sleep(0.5)


consumer = KafkaConsumer(
    "orders",
    bootstrap_servers=os.environ["KAFKA_BOOTSTRAP_SERVERS"],
    group_id="billing",
    auto_offset_reset="earliest",
    enable_auto_commit=False,
)
with ThreadPoolExecutor(max_workers=4) as pool:
    while True:
        batches = consumer.poll(timeout_ms=1000)
        for records in batches.values():
            for record in records:
                pool.submit(charge, record.value)
        if batches:
            consumer.commit()
