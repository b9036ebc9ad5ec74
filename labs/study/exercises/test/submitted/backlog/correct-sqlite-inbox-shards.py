# Stores records in SQLite and commits their offsets before any call. 48 workers each drain one shard of the keys.
import os
import sqlite3
import time
from threading import Lock, Thread
from zlib import crc32

from confluent_kafka import Consumer

from support import CONSUMER, commit, poll, post, retry

SHARDS = 48
lock = Lock()
database = sqlite3.connect(os.environ["DATABASE_FILE"], timeout=30, check_same_thread=False)
database.execute("PRAGMA journal_mode = WAL")
database.execute("PRAGMA synchronous = NORMAL")
database.execute("CREATE TABLE IF NOT EXISTS inbox (shard INT, position INT, body BLOB, PRIMARY KEY (shard, position))")


def sql(statement, *values):
    with lock, database:
        return database.execute(statement, values).fetchall()


def work(shard):
    while True:
        rows = sql("SELECT position, body FROM inbox WHERE shard = ? ORDER BY position LIMIT 20", shard)
        for position, body in rows:
            retry(lambda: post("/points", body))
            sql("DELETE FROM inbox WHERE shard = ? AND position = ?", shard, position)
        if not rows:
            time.sleep(0.05)


for number in range(SHARDS):
    Thread(target=retry, args=(lambda shard=number: work(shard),), daemon=True).start()

consumer = Consumer({**CONSUMER, "group.id": "loyalty", "enable.auto.commit": False})
consumer.subscribe(["orders"])
while True:
    polled = [(crc32(r.key() or b"") % SHARDS, r.offset(), r.value()) for r in poll(consumer, 500)]
    if polled:
        with lock, database:
            database.executemany("INSERT OR IGNORE INTO inbox VALUES (?, ?, ?)", polled)
        commit(consumer)
