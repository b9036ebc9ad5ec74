"""A worker with a result backend. It acknowledges late, and its one idempotent write is retried."""
import os

import redis
from celery import Celery

from billing import follows

app = Celery("billing", backend=os.environ["REDIS_URL"])
app.conf.update(task_acks_late=True, task_reject_on_worker_lost=True)
app.conf.task_track_started = not follows("celery-track-started")
store = redis.Redis.from_url(os.environ["REDIS_URL"])


@app.task(autoretry_for=(redis.RedisError,), retry_backoff=True, max_retries=None)
def charge(order_id):
    store.sadd("orders", order_id)
    return order_id
