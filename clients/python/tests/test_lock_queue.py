"""A wait of any length has a place in a lock's queue, until its caller leaves."""

import asyncio
import re
import time
import urllib.request
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from pathlib import Path
from unittest import mock

import pytest

from ringrift import AsyncClient, NotFound, locks

from .agents import TOKEN, Cluster, until


@asynccontextmanager
async def busy(client: AsyncClient, name: str, turn: float) -> AsyncIterator[list[int]]:
    """Two others take turns, so the lock is never free. The list has the tokens of their turns."""
    tokens: list[int] = []
    held, over = asyncio.Event(), asyncio.Event()

    async def take_turns() -> None:
        while not over.is_set():
            async with client.lock(name) as lock:
                tokens.append(lock.token)
                held.set()
                await asyncio.sleep(turn)

    others = asyncio.gather(take_turns(), take_turns())
    try:
        await asyncio.wait_for(held.wait(), 60)
        yield tokens
    finally:
        over.set()
        await others


async def get_busy_lock(url: str, wait: float, turn: float, times: int) -> None:
    async with AsyncClient(url, token=TOKEN) as client, busy(client, "busy", turn) as turns:
        for _ in range(times):
            before = len(turns)
            async with client.lock("busy", wait=wait):
                assert len(turns) - before <= 4


def test_a_wait_that_consists_of_fractions_keeps_its_place(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(locks, "_LONGEST_WAIT", 0.35)
    sent = mock.create_autospec(locks.AsyncLock._ask, side_effect=locks.AsyncLock._ask)
    monkeypatch.setattr(locks.AsyncLock, "_ask", sent)
    began = time.monotonic()

    asyncio.run(get_busy_lock(cluster.urls, wait=30, turn=0.5, times=1))

    assert sent.call_count < 20 * (time.monotonic() - began), "the agent must hold each request"
    assert {call.args[2].get("wait_ms") for call in sent.call_args_list if call.args[1] == "acquire"} == {350}


@pytest.mark.long
@pytest.mark.alone
@pytest.mark.agents
def test_a_short_wait_gets_a_busy_lock_at_leaders_and_followers(tmp_path: Path) -> None:
    with Cluster(tmp_path, 3, profile="steady").running() as three:
        for agent in three.agents:
            asyncio.run(get_busy_lock(agent.url, wait=30, turn=0.5, times=1))
            asyncio.run(get_busy_lock(agent.url, wait=0.8, turn=0.05, times=10))


async def cancel_waits_as_they_are_granted(url: str, tries: int) -> None:
    async with AsyncClient(url, token=TOKEN) as client:
        for number in range(tries):
            name = f"cancelled-{number}"
            lock = client.lock(name, ttl=600)
            waiting = asyncio.create_task(lock.acquire())
            await asyncio.sleep(number % 20 / 4000)
            waiting.cancel()
            with suppress(asyncio.CancelledError):
                await waiting
            await lock.release()
        for number in range(tries):
            with pytest.raises(NotFound):
                await client.request("GET", f"/locks/cancelled-{number}")


async def take_lock_behind_a_cancelled_wait(leader: str, follower: str) -> float:
    """Returns the seconds for which the lock was free."""

    async def await_waiters(count: int) -> None:
        waiting = re.compile(rf"(?m)^ringrift_state_waiting {count}\b")
        await asyncio.to_thread(until, "the waiters", lambda: waiting.search(metrics(leader)))

    async with AsyncClient(follower, token=TOKEN) as client:
        await (holder := client.lock("left")).acquire()
        await await_waiters(0)
        # This caller only closes its connection, as a program does that is killed.
        body = {"owner": "gone", "ttl_seconds": 600, "wait_seconds": 20}
        gone = asyncio.create_task(client.request("POST", "/locks/left/acquire", body=body, key=""))
        await await_waiters(1)
        following = asyncio.create_task((lock := client.lock("left")).acquire())
        await await_waiters(2)
        gone.cancel()
        await asyncio.wait([gone])
        await holder.release()
        began = time.monotonic()
        await following
        idle = time.monotonic() - began
        await lock.release()
        return idle


def metrics(url: str) -> str:
    with urllib.request.urlopen(f"{url}/metrics", timeout=30) as response:
        return str(response.read().decode())


@pytest.mark.agents
@pytest.mark.long
def test_a_caller_that_has_left_neither_keeps_a_lock_nor_its_turn(tmp_path: Path) -> None:
    with Cluster(tmp_path, 2, profile="throttled").running() as pair:
        leader = pair.leader()
        follower = next(agent for agent in pair.agents if agent is not leader)
        asyncio.run(cancel_waits_as_they_are_granted(follower.url, 200))
        # A turn lasts a second. The best of several tries leaves out the delays of a busy machine.
        assert min(asyncio.run(take_lock_behind_a_cancelled_wait(leader.url, follower.url)) for _ in range(5)) < 0.8
