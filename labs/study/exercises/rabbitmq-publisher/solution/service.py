"""Checkout: publishes each new order for the warehouse."""
import json
import os
import threading
from contextlib import suppress

import pika
from pika.exceptions import AMQPError

from support import serve


def connect():
    channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
    channel.exchange_declare("shop", "direct", durable=True)
    channel.queue_declare("orders", durable=True)
    channel.queue_bind("orders", "shop", "order.created")
    channel.confirm_delivery()
    return channel


def open_channel():
    """Connects again if RabbitMQ has closed the connection or the channel. pika notices that only when it is called."""
    global channel
    if channel.is_open:
        with suppress(AMQPError):
            channel.connection.process_data_events()
    if not channel.is_open:
        with suppress(AMQPError):
            channel.connection.close()
        channel = connect()
    return channel


def place_order(body):
    order = json.loads(body)
    properties = pika.BasicProperties(message_id=order["id"], delivery_mode=pika.DeliveryMode.Persistent)
    with lock:
        # This waits for the confirm. It raises NackError or UnroutableError if no queue has the message.
        open_channel().basic_publish("shop", "order.created", body, properties, mandatory=True)


# A connection of pika is not thread-safe.
lock = threading.Lock()
channel = connect()
serve(place_order)
