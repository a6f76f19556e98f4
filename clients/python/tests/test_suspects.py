"""A job that ends its worker does not fail the jobs beside it."""

import os
import signal
from collections.abc import Callable
from pathlib import Path

import pytest

import ringrift
from ringrift import PastAttempt, WorkItem
from ringrift.worker.journal import WORKER_DIED
from ringrift.worker.suspects import Suspects, is_suspect

from .agents import until
from .programs import Program, Programs, java_command

# A job runs until the test lets it end.
JOB = 'while [ ! -e "$RINGRIFT_WORK_ID.end" ]; do sleep 0.05; done'
PYTHON = """
def job(work):
    while not os.path.exists(f"{work.id}.end"):
        time.sleep(0.05)
"""
JAVA = """
void main(String[] arguments) {
    io.ringrift.client.RingRift.fromEnvironment().worker().atOnce(4).on(arguments[0], work -> {
        while (!Files.exists(Path.of(work.id() + ".end"))) Thread.sleep(50);
        return null;
    }).run();
}
"""


def retry(*outcomes: str, max_attempts: int = 3) -> WorkItem:
    history = [
        PastAttempt(number, "failed", error=WORKER_DIED) if outcome == "died" else PastAttempt(number, outcome)
        for number, outcome in enumerate(outcomes)
    ]
    return WorkItem("w", "t", {}, "claimed", attempts=len(outcomes) + 1, max_attempts=max_attempts, history=history)


@pytest.mark.parametrize(
    ("item", "expected"),
    [
        (retry("died"), False),
        (retry("node_lost"), False),
        (retry("failed", "timed_out"), False),
        (retry(max_attempts=1), False),
        (retry("failed", "died"), True),
        (retry("no_heartbeat", "evicted", max_attempts=10), True),
    ],
)
def test_an_item_is_suspected_after_two_deaths_or_on_its_last_attempt(item: WorkItem, expected: bool) -> None:
    assert is_suspect(item) == expected


def test_a_suspect_runs_beside_new_work_only() -> None:
    suspects, suspect, once = Suspects(), retry("died", "died"), retry("died")
    assert suspects.admit_claimed([once, suspect, retry()], False) == [True, False, True]
    assert suspects.skips_last_attempts
    suspects.ended(once)
    assert not suspects.skips_last_attempts

    assert not suspects.admit_next(suspect)
    assert suspects.admit_claimed([suspect, retry("died", "died"), once, retry()], False) == [True, False, False, True]
    assert not suspects.admit_next(once)
    suspects.ended(suspect)
    assert suspects.are_pending
    assert suspects.admit_claimed([], False) == []
    assert not suspects.are_pending


@pytest.fixture(params=["python", "command", "java"])
def start_worker(request: pytest.FixtureRequest, programs: Programs, work_type: str) -> Callable[[], Program]:
    return {
        "python": lambda: programs.worker(PYTHON, isolate=True, options="at_once=4"),
        "command": lambda: programs.run(JOB, "--at-once", "4"),
        "java": lambda: programs.start(*java_command(JAVA, programs.directory), work_type),
    }[request.param]


@pytest.mark.long
def test_healthy_jobs_outlive_a_neighbour_that_ends_their_worker_each_time(
    client: ringrift.Client, start_worker: Callable[[], Program], work_type: str, tmp_path: Path
) -> None:
    first, fatal, *others = names = [f"{work_type}-{name}" for name in ("a", "fatal", "b", "c")]
    for name in names:
        client.work.submit(work_type, work_id=name, retry_seconds=0)

    def running() -> list[str]:
        return [name for name in names if client.work.get(name).status == "running"]

    def crash(worker: Program, victims: list[str]) -> Program:
        until("the jobs", lambda: running() == victims)
        until("the journal", lambda: all(is_in_journal(client.work.get(name)) for name in victims))
        os.killpg(worker.pid, signal.SIGKILL)
        worker.wait()
        attempts = sum(len(client.work.get(name).history) for name in victims)
        successor = start_worker()
        until("the failures", lambda: sum(len(client.work.get(name).history) for name in victims) > attempts)
        return successor

    # After one crash, all four run together again.
    worker = crash(crash(start_worker(), names), names)
    until("a job by itself", lambda: running() == [first])
    fresh = client.work.submit(work_type, work_id=f"{work_type}-fresh").work_id
    (tmp_path / f"{fresh}.end").touch()
    assert client.work.wait(fresh, 60).status == "completed"

    for name in (first, *others):
        (tmp_path / f"{name}.end").touch()
    crash(worker, [fatal])

    ended = {name: client.work.wait(name, 60) for name in names}
    assert ended.pop(fatal).status == "failed"
    assert [(item.status, item.attempts, len(item.history)) for item in ended.values()] == [("completed", 3, 3)] * 3


def is_in_journal(item: WorkItem) -> bool:
    """Otherwise its attempt would end only with its lease."""
    return any(item.work_id in read_if_there(path) for path in Path("/dev/shm").glob("ringrift-*claims.*"))


def read_if_there(path: Path) -> str:
    try:
        return path.read_text()
    except FileNotFoundError:
        return ""
