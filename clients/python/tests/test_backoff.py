import threading

import pytest

import ringrift
from ringrift.worker.backoff import Backoff

from .agents import until
from .programs import complete_next, working


def failing() -> Backoff:
    backoff = Backoff()
    backoff.failed()
    backoff.failed()
    backoff.observe(completed=0, others_hold=False, now=0)
    return backoff


def test_failures_alone_hold_no_worker_back() -> None:
    backoff = failing()
    for now in range(1000):
        backoff.failed()
        backoff.observe(completed=0, others_hold=False, now=now)
        assert backoff.rest(now) == 0 and not backoff.spares_last_attempts(now)


def test_results_that_expire_are_no_success_of_others() -> None:
    backoff = Backoff()
    for now in range(10):
        backoff.failed()
        assert not backoff.observe(completed=100 - now, others_hold=False, now=now)


def test_each_rest_needs_a_failure_here_and_a_success_elsewhere() -> None:
    backoff, rests = failing(), []
    for step in range(1, 10):
        backoff.failed()
        backoff.observe(completed=step, others_hold=False, now=100 * step)
        rests.append(backoff.rest(100 * step))
    assert rests == [0.5, 1, 2, 4, 8, 16, 32, 60, 60]

    assert not backoff.observe(completed=10, others_hold=True, now=1000)
    backoff.failed()
    assert backoff.observe(completed=10, others_hold=True, now=1001)
    backoff.failed()
    assert not backoff.observe(completed=10, others_hold=True, now=1100)


def test_a_success_ends_a_rest() -> None:
    backoff = failing()
    backoff.observe(completed=1, others_hold=True, now=1)

    backoff.succeeded()

    assert backoff.rest(1) == 0 and not backoff.spares_last_attempts(1)


def test_last_attempts_are_spared_only_while_another_worker_works() -> None:
    backoff = failing()
    backoff.observe(completed=0, others_hold=True, now=1)
    assert backoff.spares_last_attempts(1)

    backoff.observe(completed=1, others_hold=False, now=2)
    assert backoff.spares_last_attempts(3)
    assert not backoff.spares_last_attempts(10)
    backoff.assume_others()
    assert backoff.spares_last_attempts(10)


@pytest.mark.parametrize("bad", [30, pytest.param(1000, marks=pytest.mark.long)])
def test_bad_items_do_not_keep_a_worker_from_a_good_one(client: ringrift.Client, work_type: str, bad: int) -> None:
    client.worker(work_type)(lambda work: work.config["key"])
    client.work.submit_many([ringrift.new_work(work_type, {"typo": 1}) for _ in range(bad)])
    good = client.work.submit(work_type, {"key": 1})

    with working(client, at_once=4):
        assert client.work.wait(good.work_id, 30 if bad == 30 else 120).status == "completed"


def is_spared(item: ringrift.WorkItem) -> bool:
    return (item.attempts, item.pending_reason) == (2, "resting")


def test_a_broken_worker_rests_while_another_succeeds(client: ringrift.Client, work_type: str) -> None:
    def submit() -> str:
        return client.work.submit(work_type, retry_seconds=0, max_attempts=100).work_id

    def others_succeed_until_it_rests() -> bool:
        submit()
        complete_next(client, work_type, "good")
        return client.work.get(submit()).pending_reason == "resting"

    client.worker(work_type)(lambda work: 1 / 0)
    with working(client):
        until("a rest", others_succeed_until_it_rests)


@pytest.mark.parametrize("at_once", [1, 4])
def test_beside_a_broken_worker_no_item_fails_for_good(client: ringrift.Client, work_type: str, at_once: int) -> None:
    """The healthy worker is busy throughout, and the items do not pause, so no rest alone could save them."""
    busy, free = threading.Event(), threading.Event()

    @client.worker(work_type)
    def healthy(work: ringrift.Work) -> None:
        busy.set()
        free.wait(90)

    with ringrift.Client(node_id="broken") as broken, working(client):
        broken.worker(work_type)(lambda work: 1 / 0)
        items = client.work.submit_many([ringrift.new_work(work_type, retry_seconds=0) for _ in range(20)])
        assert busy.wait(60)
        with working(broken, at_once=at_once):
            until("all are spared", lambda: all(is_spared(client.work.get(item.work_id)) for item in items[1:]))
            free.set()
            assert {client.work.wait(item.work_id, 60).status for item in items} == {"completed"}


def test_a_worker_that_is_alone_uses_up_the_attempts_of_a_bad_item(client: ringrift.Client, work_type: str) -> None:
    client.worker(work_type)(lambda work: work.config["typo"])

    with working(client):
        ended = client.work.wait(client.work.submit(work_type, retry_seconds=0).work_id, 60)

    assert (ended.status, ended.attempts, ended.attempt) == ("failed", 3, 3)
