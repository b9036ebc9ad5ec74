# Keeps batches of 500 and commits only when its queue is empty, but polls between calls, and pauses when it is full.
# A SQLite table of the records that were sent prevents repeats after a restart or a rebalance.
import os
import sqlite3
import time
from collections import deque

from confluent_kafka import Consumer

from support import CONSUMER, commit, post

database = sqlite3.connect(os.environ["DATABASE_FILE"], timeout=30)
database.execute("CREATE TABLE IF NOT EXISTS sent (source TEXT PRIMARY KEY)")

LIMITS = {"session.timeout.ms": 10_000, "max.poll.interval.ms": 10_000}
consumer = Consumer({**CONSUMER, **LIMITS, "group.id": "labels", "enable.auto.commit": False})
consumer.subscribe(["orders"])


def attempt(record):
    source = (f"{record.partition()}:{record.offset()}",)
    if database.execute("SELECT 1 FROM sent WHERE source = ?", source).fetchall():
        return True
    try:
        post("/labels", record.value())
    except Exception as error:
        print("Retrying:", repr(error))
        time.sleep(0.2)
        return False
    with database:
        database.execute("INSERT OR IGNORE INTO sent VALUES (?)", source)
    return True


queue = deque()
while True:
    if len(queue) >= 500:
        consumer.pause(consumer.assignment())
    elif not queue:
        consumer.resume(consumer.assignment())
    queue.extend(record for record in consumer.consume(500, timeout=0.005 if queue else 0.2) if not record.error())
    if queue and attempt(queue[0]):
        queue.popleft()
        if not queue:
            commit(consumer)
