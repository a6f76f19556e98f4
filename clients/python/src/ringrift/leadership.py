"""Something that is done on the leader alone, and has ended there before another leader begins it."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Callable
from dataclasses import replace
from typing import Any, Generic, TypeVar

from .errors import ConfigurationError, RingRiftError
from .model import Leader, read
from .running import Running
from .transport import Transport

log = logging.getLogger("ringrift")

C = TypeVar("C")

# Several of them are missed before the lead counts as lost: a busy machine may take a second for an answer.
_ASK_EVERY = 0.5
_LOOK_EVERY = 0.1
LOST_AFTER = 2.0
_MARGIN = 1.0


class Tenure:
    """Says from the agent's answers whether one may act as the leader. No clock in it.

    An agent names itself as long as its lease is in force. Whoever acts ends at the latest `LOST_AFTER + grace` after it last did;
    whoever comes next begins only when that long has passed since its own agent first did. So no two act at once, whatever
    becomes of agents and connections.

    :param grace: seconds that ending takes at most, the same for all who may lead
    """

    def __init__(self, grace: float) -> None:
        self.settles = LOST_AFTER + grace + _MARGIN
        self._epoch: int | None = None
        self._first = 0.0
        self._last = 0.0

    def heard(self, leader: Leader, asked: float, now: float) -> None:
        """:param asked: when the question was sent, in seconds of the same clock as `now`"""
        if leader.is_self:
            if leader.epoch != self._epoch or asked >= self._last + LOST_AFTER:
                self._epoch, self._first = leader.epoch, now
            self._last = asked
        elif leader.epoch != self._epoch:
            self._epoch = None

    def epoch(self, now: float) -> int | None:
        """Under which one may act now; None: one may not."""
        holds = now < self._last + LOST_AFTER and now >= self._first + self.settles
        return self._epoch if holds else None


class Watch:
    """Asks the agent of this node, over and over, whether that leads.

    :param grace: see `Tenure`
    """

    def __init__(self, transport: Transport, grace: float) -> None:
        # The first of the agents alone: whether this node leads is known there.
        settings = transport.settings
        if settings.kube is not None:
            raise ConfigurationError(f"RINGRIFT_URL={settings.kube}: only a member can lead; run this in its pod")
        self._own = Transport(replace(settings, urls=settings.urls[:1]), transport.tls)
        self._tenure = Tenure(grace)
        self._asking: asyncio.Task[None] | None = None

    async def __aenter__(self) -> Watch:
        self._asking = asyncio.create_task(self._ask())
        return self

    async def __aexit__(self, *raised: object) -> None:
        if self._asking is not None:
            self._asking.cancel()
        await self._own.close()

    def epoch(self) -> int | None:
        """Under which this node may act at this moment; None: it may not."""
        return self._tenure.epoch(asyncio.get_running_loop().time())

    async def until(self, holds: Callable[[int | None], bool]) -> int | None:
        """Waits until it holds of `epoch()`, and answers that."""
        while not holds(epoch := self.epoch()):  # noqa: ASYNC110 (it changes by the time alone)
            await asyncio.sleep(_LOOK_EVERY)
        return epoch

    async def _ask(self) -> None:
        clock = asyncio.get_running_loop().time
        told = False
        while True:
            asked = clock()
            try:
                answer = await self._own.request("GET", "/leader", timeout=_ASK_EVERY * 2)
                self._tenure.heard(read(Leader, answer), asked, clock())
                told = False
            except RingRiftError as error:
                if not told and clock() >= asked + _ASK_EVERY:
                    log.warning("Who leads is not known: %s", error)
                    told = True
            await asyncio.sleep(_ASK_EVERY)


class Lead(Generic[C]):
    """Calls a function when this node begins to lead, and another one when it ends.

    :param fenced: makes the client that the first one is given, whose requests carry an epoch
    """

    def __init__(
        self,
        transport: Transport,
        fenced: Callable[[int], C],
        on_start: Callable[[C], Any],
        on_stop: Callable[[], Any] | None,
        grace: float,
    ) -> None:
        self._transport = transport
        self._fenced = fenced
        self._on_start = on_start
        self._on_stop = on_stop
        self._grace = grace

    async def run(self) -> None:
        """Until it is cancelled."""
        async with Watch(self._transport, self._grace) as watch:
            while True:
                epoch = await watch.until(lambda now: now is not None)
                assert epoch is not None
                log.info("This node leads under epoch %d.", epoch)
                running = Running(self._on_start, self._fenced(epoch), name="ringrift-lead")
                running.result.add_done_callback(_complain)
                try:
                    await watch.until(lambda now, begun=epoch: now != begun)  # type: ignore[misc]
                    log.warning("This node leads no more under epoch %d.", epoch)
                finally:
                    await self._stop(running)

    async def _stop(self, running: Running) -> None:
        """Tells the user's code, and ends what has not ended by itself after half of the time."""
        if self._on_stop is not None:
            told = Running(self._on_stop, name="ringrift-lead-stop")
            told.result.add_done_callback(_complain)
            await asyncio.wait([told.result], timeout=self._grace / 2)
        if running.result.done():
            return
        running.interrupt()
        done, _ = await asyncio.wait([running.result], timeout=self._grace / 2)
        if not done:
            log.error("What was begun as the leader does not end. It is not begun again before it has.")
            await asyncio.wait([running.result])


def _complain(result: asyncio.Future[Any]) -> None:
    if result.cancelled():
        return
    error = result.exception()
    if isinstance(error, Exception):
        log.error("What was begun as the leader failed.", exc_info=error)
