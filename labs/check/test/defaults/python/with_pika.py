import json
import os
import sys

import pika
from pika.exceptions import AMQPError, NackError, UnroutableError

from app import IS_CONSUMER, SAFE, handle, serve

channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()


def on_order(channel, delivery, properties, body):
    json.loads(body)
    handle(body)
    channel.basic_ack(delivery.delivery_tag)


def on_order_safely(channel, delivery, properties, body):
    try:
        on_order(channel, delivery, properties, body)
    except (ValueError, OSError):
        channel.basic_nack(delivery.delivery_tag, requeue=False)


def publish_safely(body):
    try:
        channel.basic_publish("", "orders", body, pika.BasicProperties(delivery_mode=2), mandatory=True)
    except (NackError, UnroutableError):
        raise
    except AMQPError as error:  # The channel or the connection has closed.
        sys.exit(repr(error))


if SAFE:
    channel.queue_declare("orders.dlq", durable=True)
    dead_letters = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders.dlq"}
    channel.queue_declare("orders", durable=True, arguments=dead_letters)
else:
    channel.queue_declare("orders")

if IS_CONSUMER:
    channel.basic_consume("orders", on_order_safely if SAFE else on_order)
    channel.start_consuming()
elif SAFE:
    channel.confirm_delivery()
    serve(publish_safely)
else:
    serve(lambda body: channel.basic_publish("", "orders", body))
