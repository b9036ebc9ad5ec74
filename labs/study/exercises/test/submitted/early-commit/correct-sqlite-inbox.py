"""Stores each record in SQLite and commits its offset before the call. Workers delete a row after a 2xx response."""
import os
import sqlite3
import time
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer

from support import CONSUMER, commit, poll, post

database = sqlite3.connect(os.environ["DATABASE_FILE"], timeout=30)
database.execute("CREATE TABLE IF NOT EXISTS inbox (seq INTEGER PRIMARY KEY, body BLOB, due REAL DEFAULT 0)")

consumer = Consumer({**CONSUMER, "group.id": "shipping", "enable.auto.commit": False, "session.timeout.ms": 6000})
consumer.subscribe(["orders"])

WORKERS = 32
pool = ThreadPoolExecutor(max_workers=WORKERS)
calls = {}

while True:
    records = poll(consumer, 100)
    with database:
        database.executemany("INSERT INTO inbox (body) VALUES (?)", [(record.value(),) for record in records])
        for seq in [seq for seq, call in calls.items() if call.done()]:
            if calls.pop(seq).exception():
                database.execute("UPDATE inbox SET due = ? WHERE seq = ?", (time.time() + 1, seq))
            else:
                database.execute("DELETE FROM inbox WHERE seq = ?", (seq,))
    if records:
        commit(consumer)
    due = "SELECT seq, body FROM inbox WHERE due <= ? ORDER BY due, seq LIMIT 200"
    for seq, body in database.execute(due, (time.time(),)).fetchall():
        if seq not in calls:
            calls[seq] = pool.submit(post, "/shipments", body)
