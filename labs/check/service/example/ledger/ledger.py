"""Credits each order to an account, and skips an order that is already in the inbox table.

It has a common bug: the credit and the inbox row are separate transactions. ledger_fixed.py has the fix.
"""
import json
import os
import sys

import psycopg
from confluent_kafka import Consumer

db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
db.execute("create table if not exists inbox (id text primary key)")
db.execute("create table if not exists accounts (name text primary key, balance bigint not null)")
db.execute("insert into accounts select 'shop', 0 where not exists (select from accounts)")


def credit(order_id, amount):
    if db.execute("select 1 from inbox where id = %s", [order_id]).fetchone():
        return
    db.execute("update accounts set balance = balance + %s", [amount])
    db.execute("insert into inbox (id) values (%s)", [order_id])


consumer = Consumer({
    "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
    "group.id": "ledger",
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
    "heartbeat.interval.ms": 500,
})
consumer.subscribe(["orders"])

while True:
    record = consumer.poll(0.2)
    if record is None:
        continue
    if record.error():
        print(record.error(), file=sys.stderr)
        continue
    try:
        order = json.loads(record.value())
        order_id, amount = order["id"], order["amount"]
    except (KeyError, TypeError, ValueError) as error:
        print(f"Skipped the invalid record at offset {record.offset()}: {error!r}", file=sys.stderr)
    else:
        # A database error ends the process before the commit, so the next instance gets the order again.
        credit(order_id, amount)
    consumer.commit(record, asynchronous=False)
