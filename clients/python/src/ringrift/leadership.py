"""Something that is done on the leader alone, and has ended there before another leader begins it."""

from __future__ import annotations

import asyncio
import logging
import math
import uuid
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from typing import Any, Generic, TypeVar

from .errors import ConfigurationError, Forbidden, LimitExceeded, NotFound, RingRiftError, Unauthorized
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
_LONGEST_GRACE = 1e9


class Tenure:
    """Says from the agent's answers whether one may act as the leader. No clock in it.

    An agent names itself as long as its lease is in force. Whoever acts ends at the latest `LOST_AFTER + grace` after it last did;
    whoever comes next begins only when that long has passed since its own agent first did. So no two act at once, whatever
    becomes of agents and connections. The agent shortens that wait if it knows that all earlier functions have ended.

    :param grace: seconds that ending takes at most, the same for all who may lead
    :param fenced: the receivers of the function's writes check its epoch, so it need not wait for earlier functions
    :ivar superseded: the agent has led, and has named another epoch since
    """

    def __init__(self, grace: float, fenced: bool = False) -> None:
        self.settles = 0.0 if fenced else LOST_AFTER + grace + _MARGIN
        self.superseded = False
        self._epoch: int | None = None
        self._start = 0.0
        self._last = 0.0

    def heard(self, leader: Leader, asked: float, now: float, may_start: bool = False) -> None:
        """:param asked: when the question was sent, in seconds of the same clock as `now`"""
        self.superseded |= self._epoch not in (None, leader.epoch)
        if leader.is_self:
            if leader.epoch != self._epoch or asked >= self._last + LOST_AFTER:
                self._epoch, self._start = leader.epoch, now + self.settles
            if may_start:
                self._start = min(self._start, now)
            self._last = asked
        elif leader.epoch != self._epoch:
            self._epoch = None

    def epoch(self, now: float) -> int | None:
        """Under which one may act now; None: one may not."""
        holds = now < self._last + LOST_AFTER and now >= self._start
        return self._epoch if holds else None


class Watch:
    """Follows one start of a function: asks the agent of this node whether it leads, and tells it of the end.

    :param grace: see `Tenure`
    :param fenced: see `Tenure`
    """

    def __init__(self, transport: Transport, grace: float, fenced: bool = False) -> None:
        # The first of the agents alone: whether this node leads is known there.
        settings = transport.settings
        if settings.kube is not None:
            raise ConfigurationError(f"RINGRIFT_URL={settings.kube}: only a member can lead; run this in its pod")
        self._own = Transport(replace(settings, urls=settings.urls[:1]), transport.tls)
        self._grace = grace
        self._tenure = Tenure(grace, fenced)
        self._task: str | None = f"/leader/tasks/{uuid.uuid4().hex}"
        self._answered = asyncio.Event()
        self._may_be_running = False

    async def __aenter__(self) -> Watch:
        self._asking = asyncio.create_task(self._ask())
        return self

    async def __aexit__(self, *raised: object) -> None:
        self._asking.cancel()
        try:
            if self._task is not None and not self._may_be_running:
                with suppress(RingRiftError):  # The successor then waits its full time.
                    await self._own.request("POST", f"{self._task}/release", key="", timeout=_ASK_EVERY * 2)
        finally:
            await self._own.close()

    async def begin(self) -> int | None:
        """Waits until the function may start, and returns its epoch. None: the leadership moved on before that."""
        await self._until(lambda: self._tenure.superseded or self._epoch() is not None)
        epoch = None if self._tenure.superseded else self._epoch()
        self._may_be_running = epoch is not None
        return epoch

    async def lost(self, epoch: int) -> None:
        """Waits until the function has to stop."""
        await self._until(lambda: self._epoch() != epoch)

    def ended(self) -> None:
        """Notes that the function has ended, so that the successor may start when this block is left."""
        self._may_be_running = False

    def _epoch(self) -> int | None:
        return self._tenure.epoch(asyncio.get_running_loop().time())

    async def _until(self, holds: Callable[[], bool]) -> None:
        while not holds():
            self._answered.clear()
            # The leadership also begins and ends by the time alone.
            timer = asyncio.get_running_loop().call_later(_LOOK_EVERY, self._answered.set)
            try:
                await self._answered.wait()
            finally:
                timer.cancel()

    async def _ask(self) -> None:
        clock = asyncio.get_running_loop().time
        told = False
        while True:
            asked = clock()
            try:
                answer = await self._request()
            except RingRiftError as error:
                if not told and clock() >= asked + _ASK_EVERY:
                    log.warning("Who leads is not known: %s", error)
                    told = True
            else:
                # The agent made the answer no earlier than this.
                made = asked + answer.get("held_ms", 0) / 1000
                self._tenure.heard(read(Leader, answer), made, clock(), answer.get("may_start", False))
                self._answered.set()
                told = False
                if self._task is not None:
                    continue
            await asyncio.sleep(_ASK_EVERY)

    async def _request(self) -> Any:
        if self._task is not None:
            body = {"grace_ms": math.ceil(min(max(0.0, self._grace), _LONGEST_GRACE) * 1000)}
            try:
                return await self._own.request("POST", f"{self._task}/renew", body=body, key="", timeout=_ASK_EVERY * 3)
            except (NotFound, Unauthorized, Forbidden, LimitExceeded, ConfigurationError) as error:
                log.info("The agent registers no task (%s), so a new leader waits its full time.", error)
                self._task = None
        return await self._own.request("GET", "/leader", query={"lead": "true"}, timeout=_ASK_EVERY * 2)


class Lead(Generic[C]):
    """Calls a function when this node begins to lead, and another one when it ends.

    :param with_epoch: makes the client that the first one is given, whose requests carry an epoch
    """

    def __init__(
        self,
        transport: Transport,
        with_epoch: Callable[[int], C],
        on_start: Callable[[C], Any],
        on_stop: Callable[[], Any] | None,
        grace: float,
        fenced: bool,
        release_on_return: bool,
    ) -> None:
        self._release_on_return = release_on_return
        self._transport = transport
        self._with_epoch = with_epoch
        self._fenced = fenced
        self._on_start = on_start
        self._on_stop = on_stop
        self._grace = grace

    async def run(self) -> None:
        """Until it is cancelled."""
        while True:
            async with Watch(self._transport, self._grace, self._fenced) as watch:
                if (epoch := await watch.begin()) is not None:
                    await self._lead(watch, epoch)

    async def _lead(self, watch: Watch, epoch: int) -> None:
        log.info("This node leads under epoch %d.", epoch)
        running = Running(self._on_start, self._with_epoch(epoch), name="ringrift-lead")
        running.result.add_done_callback(_complain)
        try:
            await watch.lost(epoch)
        except BaseException:
            await self._stop(running, watch)
            raise
        log.warning("This node leads no more under epoch %d.", epoch)
        stopping = asyncio.create_task(self._stop(running, watch))
        try:
            await asyncio.shield(stopping)
        except asyncio.CancelledError:
            # A pod that is deleted loses its leadership and gets SIGTERM at about the same time.
            await asyncio.wait([stopping], timeout=self._grace)
            raise
        finally:
            stopping.cancel()

    async def _stop(self, running: Running, watch: Watch) -> None:
        """Tells the user's code, and ends what has not ended by itself after half of the time."""
        results = [running.result]
        if self._on_stop is not None:
            told = Running(self._on_stop, name="ringrift-lead-stop")
            told.result.add_done_callback(_complain)
            results.append(told.result)
            await asyncio.wait([told.result], timeout=self._grace / 2)
        if not running.result.done():
            running.interrupt()
        await asyncio.wait(results, timeout=max(self._grace / 2, _LOOK_EVERY))
        if not running.result.done():
            log.error("What was begun as the leader does not end. It is not begun again before it has.")
            await asyncio.wait([running.result])
        if self._release_on_return and all(result.done() for result in results):
            watch.ended()


def _complain(result: asyncio.Future[Any]) -> None:
    if result.cancelled():
        return
    error = result.exception()
    if isinstance(error, Exception):
        log.error("What was begun as the leader failed.", exc_info=error)
