import os

from faststream import AckPolicy, FastStream
from faststream.rabbit import RabbitBroker

from bad_messages import RejectBadMessages
from billing import follows, record

middlewares = [RejectBadMessages] if follows("faststream-reject") else []
broker = RabbitBroker(os.environ["AMQP_URL"], middlewares=middlewares)
app = FastStream(broker)
options = {"ack_policy": AckPolicy.NACK_ON_ERROR} if follows("faststream-nack") else {}


@broker.subscriber("orders", **options)
def charge(order: dict):
    record(order["id"])
