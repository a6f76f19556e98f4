import ctypes
import json
import os
import re
import signal
import subprocess
import sys
import textwrap
import time
from pathlib import Path
from typing import Any

import pytest

import ringrift
from ringrift.worker import attempt

from .agents import ROOT, until
from .programs import Programs, make_worker, working


def test_a_result_is_completed_and_an_exception_fails_with_its_text(client: ringrift.Client) -> None:
    @client.worker("divide")
    def divide(work: ringrift.Work) -> float:
        return float(work.config["a"] / work.config["b"])

    with working(client):
        good = client.work.submit("divide", {"a": 6, "b": 4})
        bad = client.work.submit("divide", {"a": 6, "b": 0}, max_attempts=1)

        assert client.work.wait(good.work_id, 60).result == 1.5
        failed = client.work.wait(bad.work_id, 60)
    assert failed.status == "failed"
    assert failed.error.startswith("ZeroDivisionError: division by zero\n")
    assert "in divide" in failed.error and "inline.py" not in failed.error


@pytest.mark.parametrize(
    ("result", "error"),
    [
        ({"loss": 0.25, "model": object()}, r"object cannot be written as JSON \(at \['model'\]\).*0.25"),
        ({"k" * 2000: 1}, "The result was not taken"),
        ("x" * 1_100_000, "store it"),
    ],
    ids=["no-json", "refused", "large"],
)
def test_a_result_that_cannot_be_stored_is_said_to_be_so(client: ringrift.Client, result: object, error: str) -> None:
    calls = []

    @client.worker("unfit")
    def unfit(work: ringrift.Work) -> object:
        calls.append(work.attempt)
        return result

    with working(client):
        ended = client.work.wait(client.work.submit("unfit").work_id, 60)

    assert ended.status == "failed"
    assert re.search(error, ended.error)
    assert len(calls) == 1


def test_coroutines_work_too(client: ringrift.Client) -> None:
    @client.worker("async")
    async def work(work: ringrift.Work) -> str:
        return work.id

    with working(client):
        item = client.work.submit("async")
        assert client.work.wait(item.work_id, 60).result == item.work_id


def test_the_next_work_comes_with_the_last_result(client: ringrift.Client, monkeypatch: pytest.MonkeyPatch) -> None:
    # On a busy machine even an empty item can take long enough to be started by a request of its own.
    monkeypatch.setattr(attempt, "_START_AFTER_SECONDS", 60)
    asked: list[str] = []

    @client.worker("quick")
    async def quick(work: ringrift.Work) -> str:
        return work.id

    async def made(inside: ringrift.AsyncClient) -> Any:
        worker = await make_worker(client, inside)
        request = worker._request

        async def noted(method: str, path: str, *, body: Any = None, **options: Any) -> Any:
            asked.append(path.split("/")[-1])
            return await request(method, path, body=body, **options)

        worker._request = noted
        return worker

    items = client.work.submit_many([ringrift.new_work("quick", max_attempts=1) for _ in range(10)])
    with working(client, made=made):
        assert all(client.work.wait(item.work_id, 60).result == item.work_id for item in items)
    assert asked.count("start") == 0
    assert asked.count("complete") == 10


def test_retry_gives_work_back_and_give_up_ends_it(client: ringrift.Client) -> None:
    @client.worker("moody")
    def moody(work: ringrift.Work) -> int:
        if work.attempt < 3:
            raise ringrift.Retry(after=0)
        return work.attempt

    with working(client):
        assert client.work.wait(client.work.submit("moody").work_id, 60).result == 3


def test_an_attempt_that_is_over_is_interrupted(client: ringrift.Client) -> None:
    why: list[str | None] = []

    @client.worker("stolen")
    def stolen(work: ringrift.Work) -> int:
        if work.attempt == 1:
            try:
                body = {"node_id": client.node_id(), "attempt": work.attempt, "error": "by somebody else"}
                until("the start", lambda: client.work.get(work.id).status == "running")
                client.request("POST", f"/work/{work.id}/fail", body=body)
                while True:
                    time.sleep(0.01)
            except ringrift.Interrupted:
                why.append(work.over)
                raise
        return work.attempt

    with working(client, at_once=2):
        item = client.work.submit("stolen", heartbeat_seconds=4, retry_seconds=0)
        assert client.work.wait(item.work_id, 60).result == 2
        until("the interruption", lambda: why, 20)
    assert why[0]


def test_work_that_is_cancelled_ends_and_stays_so(client: ringrift.Client) -> None:
    @client.worker("endless")
    def endless(work: ringrift.Work) -> None:
        work.progress({"epoch": 7})
        while True:
            time.sleep(0.01)

    with working(client):
        item = client.work.submit("endless")
        until("its progress", lambda: client.work.get(item.work_id).progress == {"epoch": 7})
        client.work.cancel(item.work_id)
        assert client.work.wait(item.work_id, 60).status == "cancelled"


def test_work_of_a_worker_that_died_goes_to_another_soon(client: ringrift.Client) -> None:
    item = client.work.submit("orphan", heartbeat_seconds=1, retry_seconds=0)
    client.request("POST", "/work/claim", body={"node_id": client.node_id(), "work_types": ["orphan"]})

    @client.worker("orphan")
    def orphan(work: ringrift.Work) -> int:
        return work.attempt

    with working(client):
        assert client.work.wait(item.work_id, 60).result > 1


def test_a_frozen_worker_of_the_same_node_completes_nothing_when_it_wakes(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    frozen = programs.worker("""
        def job(work):
            mark("began")
            while not work.stopping:
                time.sleep(0.01)
            work.finished()
            return "stale"
    """)
    item = client.work.submit(work_type, heartbeat_seconds=4, retry_seconds=0)
    programs.marked("began")
    frozen.send_signal(signal.SIGSTOP)
    client.worker(work_type)(lambda work: "fresh")

    with working(client):
        assert client.work.wait(item.work_id, 60).result == "fresh"

    frozen.terminate()  # This lets it return its own result as soon as it wakes.
    frozen.send_signal(signal.SIGCONT)
    assert frozen.wait(60) == 0
    # Its heartbeat or its result is rejected, whichever comes first.
    assert "is no longer assigned" in frozen.output() or "came too late" in frozen.output()
    assert client.work.get(item.work_id).result == "fresh"


def test_work_waits_for_what_it_depends_on(client: ringrift.Client) -> None:
    done = []

    @client.worker("step")
    def step(work: ringrift.Work) -> None:
        done.append(work.id)

    client.work.submit_many(
        [
            ringrift.new_work("step", work_id="first", priority=0),
            ringrift.new_work("step", work_id="second", priority=1000, depends_on=["first"]),
        ]
    )
    with working(client):
        client.work.wait("second", 60)
    assert done == ["first", "second"]
    for name in done:
        client.work.delete(name)


def test_work_may_keep_the_interpreter_for_itself(client: ringrift.Client) -> None:
    """A call into C that does not let go of the interpreter's lock: no thread of this process runs meanwhile."""

    @client.worker("greedy")
    def greedy(work: ringrift.Work) -> int:
        ctypes.PyDLL(None).usleep(ctypes.c_uint(3_000_000))
        return work.attempt

    with working(client):
        item = client.work.submit("greedy", heartbeat_seconds=10)
        assert client.work.wait(item.work_id, 60).result == 1


def test_a_forked_child_does_not_end_its_worker(client: ringrift.Client) -> None:
    script = """
import os, signal, time, ringrift
client = ringrift.Client()

@client.worker("forks")
def forks(work):
    child = os.fork()
    if child == 0:
        time.sleep(60)
        os._exit(0)
    time.sleep(0.3)
    os.kill(child, signal.SIGTERM)
    status = os.waitpid(child, 0)[1]
    time.sleep(0.2)
    return [os.WTERMSIG(status), work.stopping]

client.run()
"""
    process = subprocess.Popen([sys.executable, "-W", "ignore", "-c", script], env=os.environ)
    try:
        item = client.work.submit("forks")
        assert client.work.wait(item.work_id, 60).result == [signal.SIGTERM, False]
    finally:
        process.terminate()
        assert process.wait(60) == 0


def test_an_example_goes_on_where_a_killed_worker_was(
    client: ringrift.Client, here: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("CHECKPOINTS", str(tmp_path))
    example = [sys.executable, str(here.parent / "examples/train.py")]
    first = subprocess.Popen(example)
    item = client.work.submit("train", {"epochs": 60}, heartbeat_seconds=4, retry_seconds=0)
    until("a checkpoint", lambda: any(tmp_path.glob(f"{item.work_id}-*.json")))
    first.kill()
    first.wait()

    second = subprocess.Popen(example)
    try:
        ended = client.work.wait(item.work_id, 60)
        assert ended.result["epoch"] == 60 and ended.result["attempt"] > 1
    finally:
        second.terminate()
        assert second.wait(10) == 0


SAMPLE = textwrap.dedent(
    (ROOT / "samples/worker.yaml").read_text().partition("- |\n")[2].partition("          resources:")[0]
)
MANUAL = (
    "last_checkpoint = lambda name: 0\ntrain_one = lambda epoch: 0.5\n"
    + ((ROOT / "docs/use/workers.md").read_text().partition("```python\n")[2].partition("```")[0])
)


@pytest.mark.parametrize(
    ("program", "work_type", "config", "result"),
    [
        (SAMPLE, "count", {"to": 1}, {"counted": 1, "attempt": 1}),
        (MANUAL, "train", {"epochs": 2}, {"model": "s3://models/ID"}),
    ],
    ids=["sample", "manual"],
)
def test_what_people_copy_works(
    client: ringrift.Client, program: str, work_type: str, config: dict[str, int], result: dict[str, object]
) -> None:
    process = subprocess.Popen([sys.executable, "-c", program])
    try:
        item = client.work.submit(work_type, config)
        done = client.work.wait(item.work_id, 60)
        assert json.loads(json.dumps(done.result).replace(item.work_id, "ID")) == result
    finally:
        process.terminate()
        assert process.wait(60) == 0
