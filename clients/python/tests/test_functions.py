"""Functions as people write them, in the worker's own process."""

import asyncio
import functools
import gc
import math
import signal
import sys
import threading
import time
import weakref
from pathlib import Path
from typing import Any

import pytest

import ringrift

from .agents import until
from .programs import Programs, all_end, working


def test_a_job_that_catches_a_refused_progress_goes_on(client: ringrift.Client, work_type: str) -> None:
    @client.worker(work_type)
    def train(work: ringrift.Work) -> object:
        for odd in (threading.Lock(), "x" * 10**6, {"k" * 5000: 1}):
            with pytest.raises(ValueError, match="The progress"):
                work.progress(odd)
        work.progress(10**100)
        state: dict[str, object] = {"loss": math.nan}
        work.progress(state)
        state["model"] = object()
        until("the progress", lambda: client.work.get(work.id).progress == {"loss": "NaN"})
        work.progress("done")
        return {"loss": math.inf, "model": Path("/models/a")}

    with working(client):
        done = client.work.wait(client.work.submit(work_type, max_attempts=1).work_id, 60)

    assert (done.result, done.progress) == ({"loss": "Infinity", "model": "/models/a"}, "done")


class Model:
    def __init__(self) -> None:
        self.cycle = self


@pytest.mark.parametrize("coroutine", [False, True], ids=["def", "async-def"])
def test_a_failed_attempt_leaves_no_memory_to_the_next(
    client: ringrift.Client, work_type: str, coroutine: bool
) -> None:
    models: weakref.WeakSet[Model] = weakref.WeakSet()
    found = []

    def train(work: ringrift.Work) -> None:
        found.append(len(models))
        model = Model()
        models.add(model)
        if work.attempt < 3:
            raise RuntimeError(model) if work.attempt == 1 else ringrift.Retry(after=0)

    async def train_async(work: ringrift.Work) -> None:
        train(work)

    client.worker(work_type)(train_async if coroutine else train)
    gc.disable()
    try:
        with working(client):
            client.work.wait(client.work.submit(work_type, retry_seconds=0).work_id, 60)
    finally:
        gc.enable()
    assert found == [0, 0, 0]


def test_a_scripts_habits_are_understood(client: ringrift.Client, work_type: str) -> None:
    async def later() -> str:
        return "awaited"

    habits = {
        "exit": functools.partial(sys.exit, 0),
        "decorated": later,
        "signal": functools.partial(signal.signal, signal.SIGUSR1, signal.SIG_IGN),
    }
    client.worker(work_type)(lambda work: habits[work.config["habit"]]())  # type: ignore[operator]

    with working(client):
        ended = [
            client.work.wait(client.work.submit(work_type, {"habit": habit}, max_attempts=1).work_id, 60)
            for habit in habits
        ]

    assert (ended[0].status, ended[1].result) == ("completed", "awaited")
    assert "isolate=True" in ended[2].error


def test_a_coroutine_that_blocks_keeps_its_work_and_is_named(
    client: ringrift.Client, work_type: str, caplog: pytest.LogCaptureFixture
) -> None:
    async def main() -> ringrift.WorkItem:
        async with ringrift.AsyncClient() as inside:

            @inside.worker(work_type)
            async def blocking(work: ringrift.Work) -> str:
                block(work)
                return "done"

            item = await inside.work.submit(work_type, max_attempts=1)
            await (await inside.make_worker(1, 5, max_items=1)).run()
            return await inside.work.get(item.work_id)

    def block(work: ringrift.Work) -> None:
        work.progress("blocking")
        until("a heartbeat", lambda: client.work.get(work.id).progress == "blocking")
        until("the warning", lambda: "blocked by the function" in caplog.text)

    assert asyncio.run(main()).result == "done"
    assert "main.<locals>.blocking" in caplog.text


@pytest.mark.parametrize("kind", ["def", "async def"])
@pytest.mark.long
def test_a_function_that_hangs_is_named_and_ends_the_worker(
    client: ringrift.Client, programs: Programs, work_type: str, kind: str
) -> None:
    worker = programs.worker(
        f"""
        import concurrent.futures

        {kind} job(work):
            concurrent.futures.ThreadPoolExecutor().submit(time.sleep, 600).result()
        """,
        options="grace=0.5",
    )
    client.work.submit(work_type, timeout_seconds=1, heartbeat_seconds=4, max_attempts=1)

    assert worker.wait(60) == 1
    assert "the function job" in worker.output().partition("starts")[2]
    assert ".submit(time.sleep, 600).result()" in worker.output()


def test_other_items_finish_before_a_function_that_hangs_ends_the_worker(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    worker = programs.worker(
        """
        def job(work):
            mark(work.config["name"])
            if work.config["name"] == "hanging":
                time.sleep(600)
            while not os.path.exists("finish"):
                time.sleep(0.01)
        """,
        options="at_once=2, grace=0",
    )
    healthy, hanging = (
        client.work.submit(work_type, {"name": name}, heartbeat_seconds=10) for name in ("healthy", "hanging")
    )
    programs.marked("hanging")
    client.work.cancel(hanging.work_id)
    worker.logged("hangs and cannot be stopped")
    (programs.directory / "finish").touch()

    assert worker.wait(60) == 1
    assert "WorkerStuck" in worker.output()
    assert client.work.get(healthy.work_id).status == "completed"


WAYS_TO_WAIT = """
import concurrent.futures

SAVES = "trap 'sleep 0.2; touch saved-$0; exit' TERM; sh -c 'echo $$ >$0.new; mv $0.new $0; exec sleep 600' $0 & wait"
shared = []

def script(work):
    return ["sh", "-c", SAVES, work.config["way"]]

def sleeper(name):
    mark(name)
    time.sleep(600)

def runs(work):
    subprocess.run(script(work))

def polls(work):
    shared.append(subprocess.Popen(["sleep", "600"]))
    server, process = shared[0], subprocess.Popen(script(work))
    while process.poll() is None:
        time.sleep(0.01)

def reads(work):
    with subprocess.Popen(script(work), stdout=subprocess.PIPE) as process:
        process.stdout.read()

def waits_for_another(work):
    for process in [subprocess.Popen(["sleep", "600"]), subprocess.Popen(script(work))]:
        process.wait()

async def awaits(work):
    process = await asyncio.create_subprocess_exec(*script(work))
    await process.wait()

def joins(work):
    process = multiprocessing.get_context("spawn").Process(target=sleeper, args=("joins",))
    process.start()
    process.join()

def pools(work):
    with concurrent.futures.ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as pool:
        pool.submit(sleeper, "pools").result()

def stops_server(work):
    running = shared[0].poll() is None
    shared[0].kill()
    return running

def job(work):
    return globals()[work.config["way"]](work)
"""


@pytest.mark.long
def test_cancelling_ends_the_processes_of_a_function_but_no_shared_one(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    saving = ["runs", "polls", "reads", "waits_for_another", "awaits"]
    ways = [*saving, "joins", "pools"]
    programs.worker(WAYS_TO_WAIT, options=f"at_once={len(ways)}")
    items = [client.work.submit(work_type, {"way": way}) for way in ways]
    children = [programs.marked(way) for way in ways]

    for item in items:
        client.work.cancel(item.work_id)

    all_end(*children)
    for way in saving:
        until(f"the state that {way} saves", (programs.directory / f"saved-{way}").exists)
    assert client.work.wait(client.work.submit(work_type, {"way": "stops_server"}).work_id, 60).result is True


def test_a_function_that_closes_the_client_or_stderr_leaves_the_worker_working(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    programs.worker("""
        def job(work):
            sys.stderr.close()
            with client:
                return client.kv.get(work.id, "done")
    """)
    for _ in range(2):
        assert client.work.wait(client.work.submit(work_type).work_id, 60).result == "done"


def test_a_spawned_child_does_not_become_a_worker(client: ringrift.Client, programs: Programs, work_type: str) -> None:
    worker = programs.worker(
        """
        def job(work):
            child = multiprocessing.get_context("spawn").Process(target=print)
            child.start()
            child.join()
            return child.exitcode
        """,
        guard=False,
    )
    items = client.work.submit_many([ringrift.new_work(work_type, max_attempts=1) for _ in range(2)])

    assert [client.work.wait(item.work_id, 60).result for item in items] == [1, 1]
    assert 'under `if __name__ == "__main__":`' in worker.output()
    assert worker.output().count("Waiting for work") == 1


def test_a_worker_logs_its_start_and_each_item_and_can_end_when_idle(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    good, bad = (client.work.submit(work_type, {"by": by}, max_attempts=1).work_id for by in (1, 0))

    worker = programs.worker("job = lambda work: 1 / work.config['by']", options="max_idle=0")

    assert worker.wait(60) == 0
    for line in ("Waiting for work", f"{good} ({work_type}) starts", f"{good} completed", f"{bad} failed", "Traceback"):
        assert line in worker.output()


def test_a_worker_can_end_after_so_many_items(client: ringrift.Client, work_type: str) -> None:
    client.work.submit_many([ringrift.new_work(work_type) for _ in range(5)])
    client.worker(work_type)(lambda work: time.sleep(0))

    async def two(inside: ringrift.AsyncClient) -> Any:
        inside._functions.update(client._functions)
        await (await inside.make_worker(4, 5, max_items=2)).run()

    client._portal.call(two)

    assert len(list(client.work.list("pending", work_type=work_type))) == 3
