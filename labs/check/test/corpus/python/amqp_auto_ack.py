"""Bug: loses the messages that it holds when it is killed. It consumes with auto_ack=True.

Fix: acknowledge after the work.
"""
from amqp_lib import open_channel
from lib import SAFE, charge


def on_message(channel, method, _properties, body):
    charge(body)
    if SAFE:
        channel.basic_ack(method.delivery_tag)


channel = open_channel()
channel.basic_qos(prefetch_count=10)
channel.basic_consume("orders", on_message, auto_ack=not SAFE)
channel.start_consuming()
