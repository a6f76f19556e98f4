"""The threads in which a worker runs its jobs."""

import contextvars
import subprocess
import threading
import time

import pytest

import ringrift

from .agents import until
from .programs import all_end, working


def test_the_jobs_of_a_slot_share_a_thread_but_no_context(client: ringrift.Client, work_type: str) -> None:
    threads, variable, types = set(), contextvars.ContextVar("job"), [work_type, f"{work_type}-other"]

    def job(work: ringrift.Work) -> bool:
        threads.add(threading.current_thread())
        return variable.set(work.id).old_value is contextvars.Token.MISSING

    for one in types:
        client.worker(one)(job)
    with working(client, at_once=2):
        items = [client.work.submit(one) for one in types * 5]
        assert all(client.work.wait(item.work_id, 60).result for item in items)

    assert len(threads) <= 2
    until("the end of the threads", lambda: not any(thread.is_alive() for thread in threads))


@pytest.mark.parametrize("heeds", [True, False])
def test_a_cancelled_job_is_asked_before_it_is_interrupted(client: ringrift.Client, work_type: str, heeds) -> None:
    threads, pids, returned = set(), [], []

    @client.worker(work_type)
    def job(work: ringrift.Work) -> None:
        threads.add(threading.current_thread())
        if not pids:
            pids.append(subprocess.Popen(["sleep", "60"]).pid)
            client.work.cancel(work.id)
            while not (heeds and work.over):
                time.sleep(0.01)
            returned.append(work.stopping)  # A job would save on this flag, over its successor's checkpoint.

    with working(client):
        client.work.submit(work_type, heartbeat_seconds=5)
        assert client.work.wait(client.work.submit(work_type).work_id, 60).status == "completed"

    all_end(*pids)
    assert (returned, len(threads)) == ([False] if heeds else [], 2)
