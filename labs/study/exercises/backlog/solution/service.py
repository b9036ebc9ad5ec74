"""Loyalty: credits the points for each order. A dispatcher spreads the backlog over a topic with more partitions."""
from threading import Thread

from confluent_kafka import Consumer, Producer
from confluent_kafka.admin import AdminClient, NewTopic

from support import CONSUMER, KAFKA, commit, poll, post, retry, send

# Keys do not spread evenly, so this is more than the ten calls that are needed.
PARTITIONS = 16

admin = AdminClient(KAFKA)
if "orders-wide" not in admin.list_topics(timeout=30).topics:
    admin.create_topics([NewTopic("orders-wide", PARTITIONS)])["orders-wide"].result()


def work():
    consumer = Consumer({**CONSUMER, "group.id": "loyalty-workers", "enable.auto.commit": False})
    consumer.subscribe(["orders-wide"])
    while True:
        for record in poll(consumer):
            retry(lambda: post("/points", record.value()))
            commit(consumer)


for _ in range(PARTITIONS):
    Thread(target=work, daemon=True).start()

# The dispatcher takes over the old group and its offset. It keeps the key, so a customer stays in one partition.
producer = Producer({**KAFKA, "enable.idempotence": True})
dispatcher = Consumer({**CONSUMER, "group.id": "loyalty", "enable.auto.commit": False})
dispatcher.subscribe(["orders"])
while True:
    records = poll(dispatcher, 500)
    if records:
        send(producer, "orders-wide", [(record.key(), record.value()) for record in records])
        commit(dispatcher)
