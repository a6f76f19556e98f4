"""Locks in programs with threads, tasks, child processes and signals."""

from __future__ import annotations

import asyncio
import multiprocessing
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

import ringrift
from ringrift.locks import AsyncLock
from ringrift.running import Interruptible

from .manual import blocks
from .programs import MARK, Programs, all_end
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
