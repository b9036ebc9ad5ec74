import os

import dramatiq
from dramatiq.brokers.rabbitmq import RabbitmqBroker

from billing import follows, record

dramatiq.set_broker(RabbitmqBroker(url=os.environ["AMQP_URL"], confirm_delivery=follows("dramatiq-confirms")))
options = {"max_retries": 0} if follows("dramatiq-failed-retry") else {}


@dramatiq.actor(**options)
def charge(order_id):
    record(order_id)
