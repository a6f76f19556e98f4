"""Celery's empty job. Like a work item, it is acknowledged only after it has run, and its result is stored."""

import os

from celery import Celery

app = Celery(broker=os.environ["REDIS_URL"], backend=os.environ["REDIS_URL"])
app.conf.task_acks_late = True


@app.task(name="nothing")
def nothing(number: int) -> int:
    return number
