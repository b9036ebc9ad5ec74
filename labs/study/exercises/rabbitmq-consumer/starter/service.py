"""Billing: charges the card for each order."""
import json
import os

import pika

from support import post

channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
channel.queue_declare("orders", durable=True)


def on_order(channel, method, properties, body):
    try:
        order = json.loads(body)
        post("/charges", json.dumps(order))
    except Exception as error:
        print("The charge failed:", repr(error))


channel.basic_consume("orders", on_order, auto_ack=True)
# This ends when the connection, the channel or the consumer does. The supervisor then starts a new process.
channel.start_consuming()
