import os

from faststream import AckPolicy, FastStream
from faststream.kafka import KafkaBroker

from bad_messages import RejectBadMessages
from billing import follows, record

middlewares = [RejectBadMessages] if follows("faststream-skip") else []
broker = KafkaBroker(os.environ["KAFKA_BOOTSTRAP_SERVERS"], middlewares=middlewares)
app = FastStream(broker)
options = {}

if follows("faststream-group"):
    options.update(group_id="billing", auto_offset_reset="earliest")
if follows("faststream-commit"):
    options.update(group_id="billing", ack_policy=AckPolicy.NACK_ON_ERROR)


@broker.subscriber("orders", **options)
def charge(order: dict):
    record(order["id"])
