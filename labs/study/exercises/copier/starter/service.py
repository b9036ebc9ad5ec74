"""The copier: writes each order to the topic of the finance team."""
from confluent_kafka import Consumer, Producer

from support import CONSUMER, KAFKA, commit, poll, send

producer = Producer({**KAFKA, "enable.idempotence": False})

consumer = Consumer({**CONSUMER, "group.id": "copier", "enable.auto.commit": False})
consumer.subscribe(["orders"])

while True:
    records = poll(consumer, 100)
    if records:
        send(producer, "finance-orders", [(record.key(), record.value()) for record in records])
        commit(consumer)
