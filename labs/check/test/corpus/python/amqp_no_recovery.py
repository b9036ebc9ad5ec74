"""Bug: rejects every order after its connection has broken, because it keeps the closed channel.

Fix: open a new connection.
"""
from amqp_lib import PERSISTENT, open_channel, serve
from lib import SAFE


def connect():
    global channel
    channel = open_channel()
    channel.confirm_delivery()


def publish(body):
    if SAFE and channel.is_closed:
        connect()
    channel.basic_publish("", "orders", body, PERSISTENT, mandatory=True)


connect()
serve(publish)
