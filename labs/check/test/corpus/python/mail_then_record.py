"""Bug: sends a mail twice, although its recipient must never get a second one.

It sends the mail, records the order, and retries after any error.
Fix: record the order first, and never retry the send.
"""
import json
import os
import smtplib
import time
from email.message import EmailMessage

import redis
from confluent_kafka import Consumer

from lib import SAFE, SERVERS

store = redis.Redis.from_url(os.environ["REDIS_URL"])


def send(order):
    mail = EmailMessage()
    mail["From"], mail["To"], mail["Subject"] = "shop@example.invalid", "ann@example.invalid", "Your voucher"
    mail.set_content(f"Here is the voucher for {order}.", cte="base64")
    host, port = os.environ["MAIL"].split(":")
    with smtplib.SMTP(host, int(port), local_hostname="localhost", timeout=30) as server:
        server.starttls()
        server.login("shop", "password")
        server.send_message(mail)


def handle(order):
    key = f"voucher:{order}"
    if SAFE:
        if store.set(key, "yes", nx=True):
            send(order)
    elif not store.exists(key):
        send(order)
        store.set(key, "yes")


consumer = Consumer({
    "bootstrap.servers": SERVERS,
    "group.id": "vouchers",
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
})
consumer.subscribe(["orders"])

while True:
    message = consumer.poll(1.0)
    if message is None or message.error():
        continue
    while True:
        try:
            handle(json.loads(message.value())["id"])
            break
        except (OSError, redis.RedisError) as error:
            print("retrying:", error, flush=True)
            time.sleep(0.2)
    consumer.commit(message, asynchronous=False)
