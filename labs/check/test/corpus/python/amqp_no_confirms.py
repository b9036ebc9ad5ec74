"""Bug: loses an accepted order that RabbitMQ does not store. Without confirms, basic_publish() returns at once.

Fix: turn confirms on.
"""
from amqp_lib import PERSISTENT, open_channel, serve
from lib import SAFE


def publish(body):
    channel = open_channel()
    with channel.connection:
        if SAFE:
            channel.confirm_delivery()
        channel.basic_publish("", "orders", body, PERSISTENT, mandatory=True)


open_channel().connection.close()
serve(publish)
