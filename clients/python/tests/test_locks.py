"""Locks in programs with threads, tasks, child processes and signals."""

import asyncio
import contextvars
import ctypes
import multiprocessing
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from concurrent.futures import wait as wait_for_all
from contextlib import contextmanager

import pytest

import ringrift
from ringrift.locks import AsyncLock
from ringrift.stop_rule import Interruptible

from .agents import until
from .manual import blocks
from .programs import MARK, RINGRIFT, Programs, all_end
from .test_client import take_away
from .test_guard import is_free


def assert_turns(tokens: list[int], turns: int) -> None:
    """Each holder has noted its token on entering and on leaving."""
    assert tokens[::2] == tokens[1::2] == sorted(set(tokens))
    assert len(tokens) == 2 * turns


def test_threads_that_share_a_lock_take_turns(client: ringrift.Client) -> None:
    lock, tokens = client.lock("threads", wait=20), []

    def hold(_: int) -> None:
        with lock:
            tokens.append(lock.token)
            time.sleep(0.02)
            tokens.append(lock.token)

    with ThreadPoolExecutor(3) as pool:
        list(pool.map(hold, range(6)))

    assert_turns(tokens, 6)


def test_tasks_that_share_a_lock_take_turns_even_if_a_waiter_is_cancelled(environment: dict[str, str]) -> None:
    tokens: list[int] = []

    async def main() -> None:
        async def hold() -> None:
            async with lock:
                tokens.append(lock.token)
                tasks[1].cancel()
                await asyncio.sleep(0.02)
                tokens.append(lock.token)

        async with ringrift.AsyncClient() as client:
            lock = client.lock("tasks")
            tasks = [asyncio.create_task(hold()) for _ in range(4)]
            await asyncio.wait(tasks, timeout=20)

    asyncio.run(main())
    assert_turns(tokens, 3)


@pytest.mark.parametrize("wait", [0, 0.1])
def test_a_refused_waiter_leaves_the_holder_alone(client: ringrift.Client, wait: float) -> None:
    lock = client.lock("refused", wait=wait)
    with lock, ThreadPoolExecutor() as pool:
        assert isinstance(pool.submit(lock.__enter__).exception(), ringrift.Locked)
        with pytest.raises(ringrift.Locked, match="reentrant"), lock:
            pass
        assert client.request("GET", "/locks/refused")["token"] == lock.token
    with client.lock("refused", wait=0) as after:
        assert after.token > lock.token


def test_a_forked_process_waits_for_the_lock_of_its_parent(client: ringrift.Client) -> None:
    lock = client.lock("forked")

    def hold() -> None:
        with lock:
            client.kv.put("forked", lock.token)

    child = multiprocessing.get_context("fork").Process(target=hold, daemon=True)
    with lock:
        child.start()
    child.join(20)

    assert client.kv.get("forked") > lock.token


@pytest.mark.parametrize(
    ("handler", "source"),
    [
        ("signal.signal", "{}with client.lock('term', ttl=600): mark('held'); time.sleep(600)"),
        (
            "add_signal_handler",
            "async def main():\n {} async with ringrift.AsyncClient() as c, c.lock('term', ttl=600):\n"
            "  mark('held'); await asyncio.sleep(600)\nasyncio.run(main())",
        ),
    ],
    ids=["sync", "async"],
)
def test_the_manuals_handlers_release_a_lock_at_sigterm(
    client: ringrift.Client, programs: Programs, handler: str, source: str
) -> None:
    line = next(block for block in blocks("locks-and-leaders.md", "python") if handler in block)
    program = programs.python(source.format(line))
    programs.marked("held")

    program.terminate()

    program.wait(30)
    assert is_free(client, "term")


def test_a_lost_lock_ends_the_process_that_its_block_waits_for(client: ringrift.Client, programs: Programs) -> None:
    program = programs.python(
        f"with client.lock('child', ttl=3): subprocess.run({MARK + 'mark child; sleep 60'!r}, shell=True)"
    )
    child = programs.marked("child")

    take_away(client, "child")

    all_end(child)
    program.logged("LockLost")


def test_an_interruption_that_arrives_with_the_lock_releases_it(
    client: ringrift.Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    waiting, enter = Interruptible(), AsyncLock._enter

    async def enter_and_interrupt(lock: AsyncLock, holder: object) -> None:
        await enter(lock, holder)
        waiting.interrupt()

    monkeypatch.setattr(AsyncLock, "_enter", enter_and_interrupt)
    with pytest.raises(ringrift.Interrupted), waiting, client.lock("interrupted"):
        pass

    assert is_free(client, "interrupted")


@pytest.mark.parametrize("then", ["leaves", "awaits", "checks"])
def test_a_lock_that_expires_while_the_loop_is_blocked_is_reported(
    environment: dict[str, str], caplog: pytest.LogCaptureFixture, then: str
) -> None:
    async def main() -> None:
        async with ringrift.AsyncClient() as client, client.lock(then, ttl=1) as lock:
            time.sleep(1)  # noqa: ASYNC251 (as a blocking driver does)
            if then == "awaits":
                await asyncio.sleep(60)
            assert then != "checks" or lock.lost

    with pytest.raises(ringrift.LockLost):
        asyncio.run(main())
    assert caplog.text.count("blocked the event loop") == 1


def test_a_lock_that_expires_while_the_gil_is_held_is_reported(client: ringrift.Client) -> None:
    with pytest.raises(ringrift.LockLost), client.lock("gil", ttl=1):
        ctypes.PyDLL(None).sleep(1)


def test_a_loss_that_only_the_release_reveals_is_reported(client: ringrift.Client, programs: Programs) -> None:
    with pytest.raises(ringrift.LockLost), client.lock("taken", ttl=600):
        take_away(client, "taken")

    script = MARK + "mark held; while [ -e held ]; do sleep 0.1; done"
    command = programs.start(*RINGRIFT, "lock", "taken", "--ttl=600", "--", "sh", "-c", script)
    programs.marked("held")
    take_away(client, "taken")
    (programs.directory / "held").unlink()

    assert command.wait(30) != 0
    assert "was lost while in use" in command.output()


def test_a_loss_does_not_swallow_a_cancellation(client: ringrift.Client, caplog: pytest.LogCaptureFixture) -> None:
    async def main() -> None:
        async with ringrift.AsyncClient() as own, own.lock("cancelled", ttl=600):
            take_away(client, "cancelled")
            asyncio.current_task().cancel()
            await asyncio.sleep(60)

    with pytest.raises(asyncio.CancelledError):
        asyncio.run(main())
    assert "Lost the lock cancelled" in caplog.text


@pytest.mark.parametrize("wait", [0.4, 1])
def test_a_waiter_waits_for_the_whole_time(client: ringrift.Client, wait: float) -> None:
    with client.lock("whole"), ThreadPoolExecutor() as pool:
        began = time.monotonic()
        assert isinstance(pool.submit(client.lock("whole", wait=wait).__enter__).exception(), ringrift.Locked)
        assert time.monotonic() - began >= wait


@contextmanager
def dependency(client: ringrift.Client, name: str, **options):
    with client.lock(name, **options) as lock:
        yield lock


def test_requests_that_enter_in_one_pool_thread_take_turns(client: ringrift.Client) -> None:
    """FastAPI runs its dependencies like this."""
    first, second = dependency(client, "pooled"), dependency(client, "pooled")

    def nest() -> None:
        with dependency(client, "pooled"), dependency(client, "pooled", wait=5):
            pass

    with ThreadPoolExecutor(1) as pool:
        held, waiting = (pool.submit(contextvars.Context().run, one.__enter__) for one in (first, second))
        token = held.result().token
        assert not wait_for_all([waiting], 0.3).done
        first.__exit__(None, None, None)
        assert waiting.result().token > token
        second.__exit__(None, None, None)
        assert "not reentrant" in str(pool.submit(nest).exception())


def test_a_lost_lock_spares_a_pool_thread_that_serves_another_request(client: ringrift.Client, caplog) -> None:
    def other_request() -> None:
        with subprocess.Popen("cat", stdin=subprocess.PIPE) as process:
            take_away(client, "moved-on")
            until("the report", lambda: "may run beside the next holder" in caplog.text)
        assert process.returncode == 0

    request = dependency(client, "moved-on", ttl=3)
    with ThreadPoolExecutor(1) as pool:
        pool.submit(request.__enter__).result()
        pool.submit(other_request).result()
    with pytest.raises(ringrift.LockLost):
        request.__exit__(None, None, None)


def test_a_block_that_heeds_the_loss_ends_by_itself_and_with_its_own_processes(client: ringrift.Client) -> None:
    heeded = False
    with subprocess.Popen("cat", stdin=subprocess.PIPE) as earlier:
        with pytest.raises(ringrift.LockLost), client.lock("heeded", ttl=4) as lock:
            own = subprocess.Popen(["sleep", "60"])
            take_away(client, "heeded")
            while not lock.lost:
                time.sleep(0.005)
            heeded = True
        later = subprocess.call(["sleep", "0.3"])
    assert (heeded, own.wait(20), earlier.returncode, later) == (True, -signal.SIGTERM, 0, 0)


@pytest.mark.parametrize("lock", ["with client", "async with own"])
def test_a_forked_child_that_leaves_the_block_leaves_the_lock(
    client: ringrift.Client, programs: Programs, lock
) -> None:
    program = programs.python(f"""
async def main():
    async with ringrift.AsyncClient() as own:
        {lock}.lock("inherited"):
            if child := os.fork():
                assert os.waitpid(child, 0)[1] == 0
        child or os._exit(0)
asyncio.run(main())""")

    assert program.wait(30) == 0
    assert "The lock stays with the parent" in program.output()
