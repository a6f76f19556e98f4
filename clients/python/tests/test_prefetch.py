"""Short items are claimed ahead and reported in batches, and that changes no outcome."""

import asyncio
import threading
from collections import Counter

import pytest

import ringrift
from ringrift.model import WorkItem
from ringrift.worker import prefetch, results
from ringrift.worker.prefetch import Prefetch

from .agents import until
from .programs import make_worker, working

FRESH = WorkItem("w", "t", {}, "claimed", attempts=1, max_attempts=3)
RETRIED = WorkItem("w", "t", {}, "claimed", attempts=2, max_attempts=3)
ONLY_ATTEMPT = WorkItem("w", "t", {}, "claimed", attempts=1, max_attempts=1)


def after(count, item, seconds, slots=1):
    window = Prefetch(slots)
    for _ in range(count):
        window.ended(item, seconds)
    return window


def test_the_window_holds_only_what_runs_in_time():
    assert after(9, FRESH, 0.001).ahead == 0
    assert after(100, FRESH, 0.05).ahead == 0
    assert after(100, FRESH, 0.019).ahead == 3
    assert after(100, FRESH, 0.004).ahead == 12
    assert after(100, FRESH, 0.0).ahead == 31
    assert after(100, FRESH, 0.001, slots=20).ahead == 60


@pytest.mark.parametrize("item", [RETRIED, ONLY_ATTEMPT])
def test_nothing_is_claimed_ahead_among_items_that_cannot_afford_the_death_of_their_worker(item):
    assert after(100, item, 0.001).ahead == 0


@pytest.fixture
def patient(monkeypatch):
    """On a busy machine even an empty item is not brief, and nothing would be claimed ahead."""
    monkeypatch.setattr(prefetch, "_BRIEF_SECONDS", 10)
    monkeypatch.setattr(prefetch, "HELD_SECONDS", 30)


@pytest.mark.parametrize("agent", ["answers", "loses an answer"])
def test_each_item_runs_once_and_keeps_its_own_outcome(client, patient, agent):
    runs, batches = Counter(), []

    @client.worker("short")
    def short(work):
        number = work.config["number"]
        runs[number] += 1
        if number == 90:
            client.work.cancel(work.id)
        return {100: {"k" * 2000: 1}, 140: "x" * 20_000}.get(number, number)

    async def made(inside):
        worker = await make_worker(client, inside)
        request = worker._request

        async def noted(method, path, *, body=None, **options):
            if path == "/work-bulk/complete":
                batches.append(len(body))
                if agent == "loses an answer" and len(batches) == 3:
                    await request(method, path, body=[{**one, "next_types": None} for one in body], **options)
            return await request(method, path, body=body, **options)

        worker._request = noted
        return worker

    items = client.work.submit_many([ringrift.new_work("short", {"number": number}) for number in range(150)])
    with working(client, made=made):
        ended = [client.work.wait(item.work_id, 60) for item in items]
    assert runs == Counter(range(150))
    assert (ended[100].status, ended[140].result) == ("failed", "x" * 20_000)
    ordinary = [number for number in range(150) if number not in (90, 100, 140)]
    assert [(ended[number].result, ended[number].attempts) for number in ordinary] == [(n, 1) for n in ordinary]
    assert ended[90].is_over
    assert max(batches) > 1


class LongJob:
    """Short jobs, and then one that runs until it is let go. Answers to claims overtake each other, so the order varies."""

    def __init__(self, client, work_type, is_long):
        self._client = client
        self._begun = []
        self._long_id = None
        self.let_go = threading.Event()

        @client.worker(work_type)
        def job(work):
            self._begun.append(work.id)
            if is_long(work, len(self._begun)):
                self._long_id = work.id
                until("the end of the long job", lambda: self.let_go.is_set() or work.stopping, 120)
                work.finished()

    def wait_until_running(self):
        until("the long job", lambda: self._long_id and self._client.work.get(self._long_id).status == "running")

    def not_begun(self, items):
        return [self._client.work.get(item.work_id) for item in items if item.work_id not in self._begun]


def test_what_was_claimed_ahead_is_free_again_where_work_takes_longer(client, patient, work_type, monkeypatch):
    monkeypatch.setattr(prefetch, "HELD_SECONDS", 2)
    job = LongJob(client, work_type, lambda work, count: count == 51)

    def given_back():
        rest = job.not_begun(items)
        return {item.status for item in rest} == {"pending"} and max(item.last_attempt for item in rest)

    items = client.work.submit_many([ringrift.new_work(work_type) for _ in range(60)])
    with working(client):
        job.wait_until_running()
        claims = until("the rest is free", given_back, 20)
        job.let_go.set()
        assert {client.work.wait(item.work_id, 60).status for item in items} == {"completed"}
    assert claims == 1


def test_a_worker_that_stops_gives_back_its_window_at_no_cost(client, patient, work_type):
    job = LongJob(client, work_type, lambda work, count: count == 61)
    items = client.work.submit_many([ringrift.new_work(work_type) for _ in range(120)])
    with working(client):
        job.wait_until_running()
        until("a deep window", lambda: sum(item.status == "claimed" for item in job.not_begun(items)) >= 10, 20)
    rest = [(item.status, item.attempts, item.interruptions) for item in job.not_begun(items)]
    assert rest == [("pending", 0, 0)] * 59


def test_an_item_with_one_attempt_is_not_held_behind_a_job_that_may_kill_the_worker(client, patient, work_type):
    job = LongJob(client, work_type, lambda work, count: work.config["number"] == 59)
    work = [ringrift.new_work(work_type, {"number": n}, max_attempts=3 if n < 60 else 1) for n in range(100)]
    items = client.work.submit_many(work)
    with working(client):
        job.wait_until_running()
        until("the rest is free", lambda: {item.status for item in job.not_begun(items[60:])} == {"pending"}, 20)


def sizes_of_batches(ahead, count):
    """Reports results one after the other, as a worker with one slot does."""
    sizes = []

    async def request(method, path, *, body, **options):
        sizes.append(len(body))
        return {"refused": [], "next": []}

    async def report():
        batcher = results.ResultBatcher(request, "node", lambda: ahead, None, None)
        reports = []
        for number in range(count):
            reports.append(asyncio.create_task(batcher.complete(FRESH, number, ["t"])))
            for _ in range(10):
                await asyncio.sleep(0)
        assert await asyncio.wait_for(asyncio.gather(*reports), 30) == [results.Reported(None)] * count

    asyncio.run(report())
    return sizes


@pytest.mark.parametrize(("ahead", "size"), [(1, 1), (3, 2), (31, 16), (200, 32)])
def test_a_batch_waits_for_half_of_the_items_that_are_held(monkeypatch, ahead, size):
    monkeypatch.setattr(results, "_FILL_SECONDS", 60)
    assert sizes_of_batches(ahead, 3 * size) == [size] * 3


def test_a_result_does_not_wait_for_a_long_job():
    assert sizes_of_batches(31, 1) == [1]
