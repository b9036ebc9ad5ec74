"""Bug: loses an output message (a dual write in a consumer).

It records the order in PostgreSQL and publishes an invoice only if the row is new. After a crash between the two
writes, the redelivered order is not new, so its invoice is never published.
"""
import json
import os

import psycopg
from kafka import KafkaConsumer, KafkaProducer

servers = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
database = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
producer = KafkaProducer(bootstrap_servers=servers, acks="all")
consumer = KafkaConsumer(
    "orders", bootstrap_servers=servers, group_id="billing", auto_offset_reset="earliest", enable_auto_commit=False
)

while True:
    batches = consumer.poll(timeout_ms=1000)
    for records in batches.values():
        for record in records:
            order_id = json.loads(record.value)["id"]
            if database.execute("INSERT INTO inbox (id) VALUES (%s) ON CONFLICT DO NOTHING", [order_id]).rowcount:
                producer.send("invoices", json.dumps({"order": order_id}).encode(), key=record.key).get()
    if batches:
        consumer.commit()
