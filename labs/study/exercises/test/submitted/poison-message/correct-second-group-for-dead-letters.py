# Two consumer groups read the topic. One sends receipts and skips bad records. The other copies only the bad records
# to the dead letter topic. Each commits after its own work, so a rejected write never delays a receipt.
import json
import os
import traceback
from threading import Thread

from confluent_kafka import Consumer, Producer

from support import CONSUMER, KAFKA, commit, poll, post, retry, send

producer = Producer(KAFKA)


def receipt_of(value):
    try:
        order = json.loads(value.decode())
        return json.dumps({"order": order["id"], "total": order["amount"]}, allow_nan=False)
    except (AttributeError, KeyError, RecursionError, TypeError, ValueError):
        return None


def send_receipt(record):
    if receipt := receipt_of(record.value()):
        post("/receipts", receipt)


def keep_bad_record(record):
    if receipt_of(record.value()) is None:
        send(producer, "orders-dlt", [(record.key(), record.value())], record.headers())


def consume(group, handle):
    try:
        consumer = Consumer({**CONSUMER, "group.id": group, "enable.auto.commit": False, "session.timeout.ms": 6000})
        consumer.subscribe(["orders"])
        while True:
            for record in poll(consumer):
                retry(lambda: handle(record))
                commit(consumer)
    except Exception:
        traceback.print_exc()
        os._exit(1)


Thread(target=consume, args=("receipts-dlt", keep_bad_record), daemon=True).start()
consume("receipts", send_receipt)
