import psycopg
from celery import Celery, Task
from celery.exceptions import Reject

from billing import follows, record


class RequeuingTask(Task):
    def retry(self, *args, **kwargs):
        try:
            return super().retry(*args, **kwargs)
        except Reject as error:
            raise Reject(error.reason, requeue=True)


app = Celery("billing")
options = {}

if follows("celery-acks-late"):
    app.conf.update(task_acks_late=True, task_reject_on_worker_lost=True)
if follows("celery-retry"):
    options.update(autoretry_for=(psycopg.Error,), retry_backoff=True, max_retries=None)
    options.update(dont_autoretry_for=(psycopg.DataError, psycopg.IntegrityError))
if follows("celery-confirms"):
    app.conf.broker_transport_options = {"confirm_publish": True}
if follows("celery-requeue"):
    options.update(base=RequeuingTask)


@app.task(**options)
def charge(order_id):
    record(order_id)
