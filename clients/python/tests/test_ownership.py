"""Which processes end with the code that started them. These tests need no agent."""

import asyncio
import functools
import logging
import multiprocessing
import os
import pickle
import pty
import signal
import subprocess
import sys
import textwrap
import threading
import time
import weakref
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from multiprocessing.pool import ThreadPool
from pathlib import Path
from types import ModuleType

import anyio
import loky
import pytest
import uvloop

from ringrift.errors import Interrupted
from ringrift.lock_block import Block
from ringrift.running import CallThread, Running
from ringrift.stop_rule import Interruptible, until

from .programs import MARK, alive, needs_proc

pytestmark = pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")

METHODS = ("fork", "spawn", "forkserver")
# Each is the body of a function. SCRIPT writes its pid to a file and sleeps, and ARGV runs it.
OWNED = {
    "run": "subprocess.run(ARGV)",
    "forgotten": "Popen(ARGV, start_new_session=True, env={})",
    "Popen by posix_spawn": "Popen(ARGV, close_fds=False)",
    "cleared environment": "Popen(['env', '-i', *ARGV])",
    "system": "os.system(SCRIPT)",
    "popen": "os.popen(SCRIPT).read()",
    "posix_spawn": "os.posix_spawnp('sh', ARGV, {})",
    "spawnve": "os.spawnve(os.P_WAIT, ARGV[0], ARGV, {})",
    "pty": "pty.fork()[0] or os.execv(*EXEC)",
    "double fork": "if not os.fork():\n if not os.fork(): FILE.write_text(str(os.getpid())); time.sleep(60)\n os._exit(0)",
    "background": "subprocess.run(['sh', '-c', 'setsid \"$@\" &', 'sh', *ARGV], env={})",
    "system's background": "os.system(f\"sh -c '{SCRIPT}' &\")",
    **{method: f"get_context('{method}').Process(target=os.execv, args=EXEC).start()" for method in METHODS},
    "daemon": "get_context('fork').Process(target=os.execv, args=EXEC, daemon=True).start()",
    "process pool": "with ProcessPoolExecutor(1) as pool: pool.submit(os.system, SCRIPT).exception()",
    "ended thread": "thread = Thread(target=Popen, args=[ARGV]); thread.start(); thread.join()",
    "local threads": "with ThreadPoolExecutor() as pool: pool.submit(subprocess.run, ARGV)",
    "shared threads": "THREADS.submit(subprocess.run, ARGV).result()",
    "global that it waits for": "global server; server = Popen(ARGV); server.wait()",
    "lock's block": "block = Block('inner', sys._getframe()); block.enter(); Popen(ARGV); block.leave(); block.processes.disown()",
    "asyncio": "await (await asyncio.create_subprocess_exec(*ARGV)).wait()",
    "task": "await (await asyncio.create_task(asyncio.create_subprocess_shell(SCRIPT))).wait()",
    "wait_for": "await asyncio.wait_for(asyncio.to_thread(subprocess.run, ARGV), 60)",
    "run_in_executor": "await asyncio.get_running_loop().run_in_executor(None, os.system, SCRIPT)",
    "anyio's thread": "await anyio.to_thread.run_sync(subprocess.run, ARGV)",
    "anyio's process": "await anyio.run_process(ARGV, check=False)",
    "async generator": "async def rows(): yield await asyncio.to_thread(subprocess.run, ARGV)\nasync for _ in rows(): pass",
}
SPARED = {
    "global": "global server; server = Popen(ARGV)",
    "watched global": "global server; server = Popen(ARGV); Thread(target=server.wait).start()",
    "another module": "sys.modules['library'].servers = {'a': [Popen(ARGV)]}",
    "class attribute": "Holder.server = Popen(ARGV)",
    "cache": "cached(tuple(ARGV))",
    "asyncio": "global server; server = await asyncio.create_subprocess_exec(*ARGV)",
    "process pool": "global pool; pool = ProcessPoolExecutor(1); pool.submit(os.system, SCRIPT)",
    "global thread": "global thread; thread = Thread(target=subprocess.run, args=[ARGV]); thread.start()",
    "global task": "global task; task = asyncio.create_task(asyncio.to_thread(os.system, SCRIPT)); await asyncio.sleep(0)",
    "global Pool": "global workers; workers = get_context('fork').Pool(1); workers.apply_async(os.system, [SCRIPT])",
    "the host's process pool": "PROCESSES().submit(os.system, SCRIPT)",
    "an empty context's": "import contextvars; contextvars.Context().run(Popen, ARGV)",
    "among a million objects": "global rows, server; rows = [[[] for _ in range(1100)] for _ in range(1000)]; server = [[[[Popen(ARGV)]]]]",
    "the client's own call": "await Running(subprocess.run, ARGV).result",
}


@pytest.fixture
def program(tmp_path, monkeypatch):
    """A user's module."""
    module, file = ModuleType("program"), tmp_path / "pid"
    script = f"{MARK} mark {file}; exec sleep 60"
    argv = ["/bin/sh", "-c", script]
    used = (anyio, asyncio, os, pty, subprocess, sys, time, Block, Running, ProcessPoolExecutor, ThreadPoolExecutor)
    vars(module).update(
        {one.__name__: one for one in (*used, subprocess.Popen, threading.Thread, multiprocessing.get_context)},
        FILE=file,
        SCRIPT=script,
        ARGV=argv,
        EXEC=(argv[0], argv),
        THREADS=ThreadPoolExecutor(1),
        PROCESSES=weakref.ref(processes := ProcessPoolExecutor(1)),
        Holder=type("Holder", (), {}),
        cached=functools.lru_cache(subprocess.Popen),
    )
    monkeypatch.setitem(sys.modules, "program", module)
    monkeypatch.setitem(sys.modules, "library", ModuleType("library"))
    yield module
    vars(module).get("pool", module.THREADS).shutdown()
    processes.shutdown()
    if "workers" in vars(module):
        module.workers.close()  # `terminate` hangs if it kills a worker that is sending its result.
        module.workers.join()


async def soon(condition) -> None:
    await until(condition, time.monotonic() + 30)
    assert condition()


async def is_stopped_with(running: Running, file: Path) -> bool:
    await soon(lambda: file.exists() and bool(file.read_text()))
    pid = int(file.read_text())  # noqa: ASYNC240
    try:
        running.processes.kill()
        await soon(lambda: not running.processes.any_running())
        return not alive(pid)
    finally:
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
        await running.result


def define_job(program, body: str) -> None:
    exec(f"{'async ' * ('await' in body)}def job():\n{textwrap.indent(body, ' ')}", vars(program))


def is_stopped(program, body: str, run=asyncio.run) -> bool:
    define_job(program, body)

    async def main() -> bool:
        running = Running(program.job)
        if body in SPARED.values() and not body.startswith(("with", "await")):
            await running.result  # A process is shared only once it is assigned.
        elif "server.wait()" in body:
            await soon(running.processes.note_awaited)
        stopped = await is_stopped_with(running, program.FILE)
        if isinstance(server := vars(program).get("server"), asyncio.subprocess.Process):
            await server.wait()
        return stopped

    return run(main())


AWAITED = ("run", "local threads", "shared threads", "global that it waits for", "wait_for", "async generator")


@pytest.mark.parametrize(
    "shape", [pytest.param(shape, marks=() if shape in AWAITED else needs_proc) for shape in OWNED]
)
def test_a_process_ends_with_the_code_that_started_it(program, shape: str) -> None:
    assert is_stopped(program, OWNED[shape])


@pytest.mark.parametrize("shape", SPARED)
@needs_proc
def test_a_shared_process_is_spared(program, shape: str, caplog) -> None:
    assert not is_stopped(program, SPARED[shape])
    assert ("a global variable shares them" in caplog.text) == ("'s" not in shape)


@pytest.mark.parametrize("body", [OWNED["asyncio"], OWNED["task"], OWNED["run_in_executor"], SPARED["asyncio"]])
@needs_proc
def test_the_same_holds_under_uvloop(program, body: str) -> None:
    assert is_stopped(program, body, uvloop.run) == (body in OWNED.values())


POOL = "workers = get_context('fork').Pool(1)\n"
SERVER = "Holder.server = server = await asyncio.create_subprocess_exec(*ARGV)\n"
WAITS = {
    "map in a with": POOL + "with workers: workers.map(os.system, [SCRIPT])",
    "map": POOL + "workers.map(os.system, [SCRIPT])",
    "imap": POOL + "list(workers.imap(os.system, [SCRIPT]))",
    "join": POOL + "workers.apply_async(os.system, [SCRIPT]); workers.close(); workers.join()",
    "map in a thread": POOL + "await asyncio.to_thread(workers.map, os.system, [SCRIPT])",
    "wait": SERVER + "await server.wait()",
    "communicate": SERVER + "await server.communicate()",
    "gather": SERVER + "await asyncio.gather(server.wait())",
    "only a watcher": SERVER + "asyncio.create_task(server.wait()); await asyncio.sleep(60)",
}


@pytest.mark.parametrize(("shape", "grace"), [*((shape, 0.5) for shape in WAITS), ("gather", 0)])
@needs_proc
def test_a_stop_ends_the_processes_for_which_the_code_waits(program, shape: str, grace: float, caplog) -> None:
    define_job(program, WAITS[shape])

    async def main() -> None:
        running = Running(program.job)
        await soon(program.FILE.exists)
        running.begin_stop(grace)
        await running.finish_stop(0.1)
        await soon(lambda: running.ended and not running.processes.any_running())
        assert running.result.cancelled() or isinstance(running.result.exception(), Interrupted)
        is_alive = alive(int(program.FILE.read_text()))
        assert is_alive == ("shares them" in caplog.text) == (shape == "only a watcher")
        if server := getattr(program.Holder, "server", None):
            if is_alive:
                server.kill()
            await server.wait()

    asyncio.run(main())


def test_an_idle_pool_outlives_its_maker() -> None:
    async def main() -> None:
        with await (running := Running(multiprocessing.get_context("fork").Pool, 1)).result as pool:
            running.processes.kill()
            assert pool.apply(abs, [-1]) == 1

    asyncio.run(main())


@pytest.mark.long
def test_the_reusable_pool_of_joblib_is_spared() -> None:
    def job() -> int:
        return loky.get_reusable_executor(1).submit(os.getpid).result()

    async def main() -> None:
        slot = CallThread()  # loky keeps a pool for each thread.
        worker = await (running := Running(job, thread=slot)).result
        running.processes.kill()
        assert await Running(job, thread=slot).result == worker
        slot.calls.put(None)

    asyncio.run(main())


@pytest.mark.parametrize("other", ["host", "job"])
def test_a_pools_thread_does_not_belong_to_the_job_that_created_it(program, other: str) -> None:
    async def main() -> bool:
        first = Running(lambda: program.THREADS.submit(subprocess.run, "true").result())
        await first.result
        start = functools.partial(program.THREADS.submit, subprocess.run, program.ARGV)
        start() if other == "host" else await Running(start).result
        return await is_stopped_with(first, program.FILE)

    assert not asyncio.run(main())


@needs_proc
def test_a_thread_that_goes_on_is_reported_and_loses_its_later_processes(caplog) -> None:
    statuses, done = [], threading.Event()

    def loop() -> None:
        while not done.is_set():
            statuses.extend([subprocess.call(["sleep", "60"]), -os.system("exec sleep 60")])

    async def main() -> None:
        thread = threading.Thread(target=loop, name="looping", daemon=True)
        running = Running(lambda: thread.start())  # The first function that runs wraps Thread.start.
        await soon(running.processes.any_running)
        running.processes.kill()
        await soon(lambda: len(statuses) >= 4 and "the thread looping goes on" in caplog.text)
        done.set()
        thread.join()

    asyncio.run(main())
    assert set(statuses) == {-signal.SIGKILL}


@needs_proc
def test_records_of_ended_processes_are_dropped(program, monkeypatch) -> None:
    monkeypatch.setattr("ringrift.process.owned._SPARE_RECORDS", 4)

    async def main() -> None:
        running = Running(lambda: [os.system(line) for line in (f"sh -c '{program.SCRIPT}' &", *["true"] * 50)])
        await running.result
        assert len(running.processes._starts) < 12
        assert await is_stopped_with(running, program.FILE)

    asyncio.run(main())


def test_the_wrapped_functions_behave_as_before() -> None:
    def job() -> None:
        os.putenv("SET_IN_C", "a=b")
        assert subprocess.getoutput("echo $SET_IN_C") == "a=b"
        os.unsetenv("SET_IN_C")
        assert os.waitstatus_to_exitcode(os.system(b"exit '3' # it's a comment")) == 3
        assert pickle.loads(pickle.dumps(os.system)) is os.system
        with pytest.raises(FileNotFoundError):
            subprocess.run("/no/such/program")

    async def main() -> None:
        await Running(job).result

    asyncio.run(main())


@needs_proc
def test_a_new_program_is_hooked_by_its_first_call_and_keeps_the_helpers_of_multiprocessing() -> None:
    script = """
import asyncio, multiprocessing, os, posix
from os import system
from ringrift.running import Running
from ringrift.stop_rule import until
assert os.system is posix.system
def job():
    process = multiprocessing.get_context("forkserver").Process()
    process.start(); process.join()
async def main():
    await (running := Running(job)).result
    await until(lambda: not running.processes.any_running())
    running = Running(lambda: system("sleep 60"))
    await until(lambda: running.processes.send(9))
    assert await running.result
asyncio.run(main())
"""
    subprocess.run([sys.executable, "-c", script], timeout=50, check=True)


def test_an_interruption_leaves_no_lock_of_logging_held(caplog) -> None:
    with pytest.raises(Interrupted), Interruptible() as inside:
        caplog.handler.acquire()
        inside.interrupt()
        time.sleep(60)

    thread = threading.Thread(target=logging.error, args=["went on"], daemon=True)
    thread.start()
    thread.join(20)
    assert "went on" in caplog.text


@pytest.mark.parametrize("way", ["with", "contextmanager", "for", "ExitStack", "by hand", "by the pool", "by anyio"])
def test_a_thread_is_inside_a_block_unless_a_pool_has_entered_it(way: str) -> None:
    class Lock:
        def __enter__(self):
            return Block("x", sys._getframe())

        def __exit__(self, *raised):
            pass

    def rows():
        with Lock() as block:
            yield block

    def is_inside(block):
        return block.encloses(Lock().__enter__())

    def by_with(manager):
        with manager as block:
            return is_inside(block)

    async def as_fastapi_does():
        return await anyio.to_thread.run_sync(is_inside, await anyio.to_thread.run_sync(manager.__enter__))

    manager, stack = contextmanager(rows)(), ExitStack()
    ways = {
        "with": lambda: by_with(Lock()),
        "contextmanager": lambda: by_with(manager),
        "for": lambda: all([is_inside(block) for block in rows()]),  # noqa: C419 (a generator would hide the loop)
        "ExitStack": lambda: is_inside(stack.enter_context(manager)),
        "by anyio": lambda: not anyio.run(as_fastapi_does),
        "by hand": lambda: is_inside(Lock().__enter__()),
    }
    with ThreadPool(1) as pool:
        assert pool.apply(ways[way]) if way in ways else not pool.apply(is_inside, [pool.apply(manager.__enter__)])
