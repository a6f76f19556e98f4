from __future__ import annotations

import logging
import threading

import pytest

import ringrift
from ringrift.worker.backoff import Backoff

from .agents import until
from .programs import working


def item(work_id: str, attempts: int, max_attempts: int = 3) -> ringrift.WorkItem:
    return ringrift.WorkItem(work_id, "a", {}, "claimed", attempts=attempts, max_attempts=max_attempts)


def failing(*work_ids: str) -> Backoff:
    backoff = Backoff()
    for work_id in work_ids:
        backoff.failed(work_id, now=0)
    return backoff


def test_the_rest_grows_from_the_second_failure_on_and_ends_with_a_success() -> None:
    assert [failing(*"a" * failures).rest(0) for failures in range(9)] == [0, 0, 0.5, 1, 2, 4, 8, 10, 10]

    backoff = failing(*"a" * 5000)
    backoff.saw_others(0)
    assert (backoff.rest(0), backoff.rest(59), backoff.rest(61)) == (60, 1, 0)
    backoff.succeeded()
    assert backoff.rest(0) == 0


def test_a_last_attempt_is_spared_only_while_another_worker_could_make_it() -> None:
    backoff = failing("a", "b")
    assert not backoff.spares(item("c", 3), 0)

    backoff.saw_others(0)
    assert backoff.spares(item("c", 3), 0)
    assert not backoff.spares(item("c", 2), 0)
    assert not backoff.spares(item("c", 1, max_attempts=1), 0)
    assert not backoff.spares(item("c", 3), 1000)


def test_one_bad_item_does_not_speak_against_the_worker() -> None:
    assert failing("a", "a").blames_item(item("a", 3))
    assert not failing("a", "b", "a").blames_item(item("a", 3))


def test_old_failures_are_forgotten() -> None:
    backoff = failing(*"abcdef")
    assert not backoff.is_failing(4000)

    backoff.failed("g", 4000)
    assert backoff.rest(4000) == 0


@pytest.mark.parametrize("at_once", [1, 4])
def test_beside_a_broken_worker_no_item_fails_for_good(
    client: ringrift.Client, work_type: str, caplog: pytest.LogCaptureFixture, at_once: int
) -> None:
    """The healthy worker is busy throughout, and the items do not pause, so no rest alone could save them."""
    caplog.set_level(logging.INFO)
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
            until("a spared item", lambda: "Left the last attempt" in caplog.text)
            free.set()
            assert {client.work.wait(item.work_id, 60).status for item in items} == {"completed"}


def test_a_worker_that_is_alone_uses_up_the_attempts_of_a_bad_item(client: ringrift.Client, work_type: str) -> None:
    client.worker(work_type)(lambda work: work.config["typo"])

    with working(client):
        ended = client.work.wait(client.work.submit(work_type, retry_seconds=0).work_id, 60)

    assert (ended.status, ended.attempts, ended.attempt) == ("failed", 3, 3)
