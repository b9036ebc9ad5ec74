"""Billing: charges the card for each order."""
import json
import os
import time

import pika

from support import post

channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
channel.queue_declare("orders-dlq", durable=True)
dead_letters = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders-dlq"}
channel.queue_declare("orders", durable=True, arguments=dead_letters)
channel.basic_qos(prefetch_count=10)


def on_order(channel, method, properties, body):
    try:
        order = json.loads(body)
    except ValueError:
        # It would fail every time. Without requeue, RabbitMQ dead-letters it.
        channel.basic_reject(method.delivery_tag, requeue=False)
        return
    try:
        post("/charges", json.dumps(order), {"Idempotency-Key": "charge-" + order["id"]})
    except Exception as error:
        print("The charge failed:", repr(error))
        # RabbitMQ redelivers at once, so the pause is the backoff.
        time.sleep(1)
        channel.basic_reject(method.delivery_tag, requeue=True)
        return
    channel.basic_ack(method.delivery_tag)


channel.basic_consume("orders", on_order, auto_ack=False)
# This ends when the connection, the channel or the consumer does. The supervisor then starts a new process.
channel.start_consuming()
