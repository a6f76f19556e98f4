"""The deadlines of leases, locks and claims, on a clock that moves only while everything sleeps."""

import asyncio
import selectors
from collections.abc import Coroutine
from contextlib import closing
from types import SimpleNamespace
from typing import Any
from unittest import mock

import pytest

from ringrift import AgentUnreachable, AsyncClient, Leader, Locked, NotOwner, Work, WorkItem
from ringrift.leadership import Tenure
from ringrift.transport import Transport
from ringrift.worker import monitor
from ringrift.worker.claim import Claim


class Clock(selectors.SelectSelector):
    now = 0.0

    def select(self, timeout: float | None = None) -> list[Any]:
        assert timeout is not None and self.now < 1000, "it would never end"
        self.now += timeout
        return []

    def run(self, main: Coroutine[Any, Any, None], request: Any) -> None:
        with (
            closing(asyncio.SelectorEventLoop(self)) as loop,
            mock.patch.object(loop, "time", lambda: self.now),
            mock.patch.object(monitor, "time", SimpleNamespace(monotonic=loop.time)),
            mock.patch.object(Transport, "request", staticmethod(request)),
        ):
            loop.run_until_complete(main)


@pytest.mark.parametrize(
    ("fenced", "may_start", "last_asked", "starts", "ends"),
    [(False, False, 9, 8.125, 11), (False, True, 9, 0.125, 11), (True, False, 0, 0.125, 2)],
)
def test_the_wait_counts_from_the_first_answer_and_the_lease_from_the_last_question(
    fenced: bool, may_start: bool, last_asked: float, starts: float, ends: float
) -> None:
    tenure = Tenure(5, fenced)
    for now in (tick / 64 for tick in range(12 * 64)):
        if (asked := now - 0.125) % 0.5 == 0 and asked <= last_asked:
            tenure.heard(Leader("a", 4, is_self=True), asked, now, may_start)
        assert tenure.epoch(now) == (4 if starts <= now < ends else None), now


@pytest.mark.parametrize(
    ("margin", "grant_takes", "then", "renewals", "lost_at"),
    [
        (None, 0, AgentUnreachable, [10], 27),
        (None, 3, AgentUnreachable, [10], 27),
        (None, 4, AgentUnreachable, [4, 14], 31),
        (None, 0, AgentUnreachable, [10, 20, 30], 47),
        (None, 0, NotOwner, [10, 20], 20),
        (20, 0, AgentUnreachable, [5], 10),
    ],
)
def test_a_lock_of_30_seconds_is_renewed_in_time_and_lost_before_it_can_expire(
    margin: float | None, grant_takes: float, then: type[Exception], renewals: list[float], lost_at: float
) -> None:
    """Each renewal takes a second, and the last one fails."""
    clock, sent = Clock(), []

    async def agent(method: str, path: str, timeout: float, **_: Any) -> Any:
        if path.endswith("/renew"):
            sent.append(clock.now)
        if len(sent) >= len(renewals):
            await asyncio.sleep(timeout if then is AgentUnreachable else 0)
            raise then("No.")
        await asyncio.sleep(1 if sent else grant_takes)
        return {"token": 7}

    async def hold() -> None:
        lock, lost = AsyncClient().lock("a", ttl=30, margin=margin), asyncio.Event()
        lock.on_lost = lost.set
        await lock.acquire()
        await lost.wait()

    clock.run(hold(), agent)
    assert (sent, clock.now) == (renewals, lost_at)


@pytest.mark.parametrize(
    ("checks_every", "ending", "ends_at"), [(None, "cancelled", 10), (0.75, "left", 10.5), (60, "cancelled", 11)]
)
def test_the_task_that_acquired_a_lost_lock_is_cancelled_unless_it_sees_the_loss(
    checks_every: float | None, ending: str, ends_at: float
) -> None:
    clock, endings = Clock(), []

    async def agent(method: str, path: str, **_: Any) -> Any:
        if path.endswith("/renew"):
            raise NotOwner("No.")
        return {"token": 7}

    async def hold() -> None:
        await (lock := AsyncClient().lock("a", ttl=30)).acquire()
        try:
            while checks_every is None or not lock.lost:  # noqa: ASYNC110 (programs poll like this)
                await asyncio.sleep(checks_every or 60)
            endings.append(("left", clock.now))
            await asyncio.sleep(5)
        except asyncio.CancelledError:
            endings.append(("cancelled", clock.now))

    clock.run(hold(), agent)
    assert endings == [(ending, ends_at)]


@pytest.mark.parametrize(("wait", "held"), [(0, [0]), (0.0001, [0.001]), (0.9, [0.9]), (42.5, [20, 20, 2.5])])
def test_the_whole_wait_for_a_lock_is_spent_in_its_queue(wait: float, held: list[float]) -> None:
    clock, waits, owners = Clock(), [], set()

    async def agent(method: str, path: str, body: dict[str, Any], timeout: float, **_: Any) -> None:
        owners.add(body["owner"])
        waits.append(body["wait_ms"] / 1000)
        assert timeout == pytest.approx(waits[-1] + 7, abs=0.001), "retry_for begins after the wait"
        await asyncio.sleep(waits[-1])
        raise Locked("No.")

    with pytest.raises(Locked):
        clock.run(AsyncClient().lock("a", wait=wait, retry_for=7).acquire(), agent)
    assert (waits, clock.now, len(owners)) == (held, sum(held), 1)


@pytest.mark.parametrize(
    ("lease", "answered", "progress", "heartbeats"),
    [
        (8, 8, None, [2, 4]),
        (8, 4, None, [2, 3]),
        (8, 0.1, None, [2, 2.2]),
        (600, 600, None, [5, 10]),
        (600, 600, "new", [2, 7]),
        (None, None, None, [5, 10]),
    ],
)
def test_a_claim_is_renewed_four_times_in_its_lease(
    lease: float | None, answered: float | None, progress: str | None, heartbeats: list[float]
) -> None:
    clock, sent = Clock(), []
    item = WorkItem("w", "t", {}, "running", attempt=1, heartbeat_seconds=lease)
    work = mock.Mock(Work, over=None, _progress=progress, _latest_progress=lambda: progress)

    async def agent(method: str, path: str, **_: Any) -> Any:
        sent.append(clock.now)
        work.over = "enough" if len(sent) == len(heartbeats) else None
        return {"expires_in_seconds": answered}

    async def beat() -> None:
        claim = Claim(agent, "n", item)
        attempt = mock.Mock(item=item, work=work, claim=claim, claimed_at=0, sent_progress=None, ended=False)
        await monitor.Monitor(AsyncClient().transport, "n", list, float)._beat(attempt)

    clock.run(beat(), agent)
    assert sent == pytest.approx(heartbeats)
