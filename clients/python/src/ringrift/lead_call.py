"""One call of a leader function, and the steps that stop it."""

from __future__ import annotations

import asyncio
import logging
import signal
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

from . import errors
from .process.owned import Processes
from .running import Running
from .worker.stacks import format_stack
from .worker.startup import exit_now

log = logging.getLogger("ringrift")

_POLL_SECONDS = 0.05
# Even without a grace period, an interrupted function needs a moment.
_SHORTEST_GRACE = 0.2
_REPEAT_SECONDS = 1.0
# The event loop keeps only weak references to its tasks.
_overdue: set[asyncio.Task[None]] = set()


@dataclass
class CallState:
    """The epoch of a call, and how far its stop has come. The call's client reads it, in any thread."""

    epoch: int | None = None
    stopping: bool = False
    interrupted: bool = False

    def raise_epoch(self, epoch: int) -> None:
        """A call that has to stop keeps its epoch, so that a fence can reject what it leaves behind."""
        if not self.stopping:
            self.epoch = epoch

    def naps(self, seconds: float) -> Iterator[float]:
        """Splits a sleep into short ones, and ends early if the call is interrupted."""
        end = time.monotonic() + seconds
        while not self.interrupted:
            yield max(0.0, min(end - time.monotonic(), _POLL_SECONDS))
            if time.monotonic() >= end:
                return


class LeadCall:
    """Starts the function.

    :ivar failed: is done if the function has raised an exception before it was told to stop
    """

    def __init__(self, function: Callable[[Any], Any], client: object, state: CallState) -> None:
        self._state = state
        self._delivered = False
        self.failed: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._running = Running(function, client, name="ringrift-lead")
        self._running.result.add_done_callback(self._on_end)

    async def stop(self, on_stop: Callable[[], Any] | None, grace: float, fenced: bool) -> bool:
        """Calls `on_stop`, then interrupts the function. Returns whether both have ended within the grace period."""
        grace = max(grace, _SHORTEST_GRACE)
        deadline = time.monotonic() + grace
        self._state.stopping = True
        results = [self._running.result]
        if on_stop is not None:
            results.append(Running(on_stop, name="ringrift-lead-stop").result)
            results[-1].add_done_callback(_log_on_stop_failure)
            await asyncio.wait(results[-1:], timeout=grace / 2)
        processes = self._interrupt()

        def ended() -> bool:
            return all(result.done() for result in results) and not processes.any_running()

        try:
            processes.send(signal.SIGTERM)
            await _until(ended, deadline - grace / 10)
        finally:
            processes.kill()
        await _until(ended, deadline)
        if not self._running.result.done():
            log.error(
                "The leader function did not stop within the grace period of %g s. "
                "Wait with cluster.sleep(), give blocking calls a timeout, or increase grace.\n%s",
                grace,
                format_stack(self._running.frame()),
            )
            if not fenced:
                _overdue.add(task := asyncio.create_task(self._force(grace)))
                task.add_done_callback(_overdue.discard)
        return ended()

    async def _force(self, grace: float) -> None:
        """A blocked thread is harmless, because the exception awaits it. One that catches it would work for ever."""
        result = self._running.result
        patience = _REPEAT_SECONDS if self._delivered else max(grace, _REPEAT_SECONDS)
        for seconds in (patience, _REPEAT_SECONDS, _REPEAT_SECONDS):
            await _until(lambda: self._delivered or result.done())
            await asyncio.wait([result], timeout=seconds)
            if result.done():
                return
            self._interrupt().kill()
        log.critical(
            "Exiting: the leader function ignored three interruptions, and may be running beside the new leader. "
            "Use `except Exception`, not a bare `except`, so that Interrupted and CancelledError pass."
        )
        exit_now(1)

    def _interrupt(self) -> Processes:
        """Returns the function's processes."""
        call, running = self, self._running

        class Interrupted(errors.Interrupted):
            def __init__(self) -> None:  # Python makes the instance when the exception reaches the thread.
                call._delivered = True

        self._delivered = running.task is not None
        running.interrupt(Interrupted)
        self._state.interrupted = True
        return running.processes()

    def _on_end(self, result: asyncio.Future[Any]) -> None:
        error = asyncio.CancelledError() if result.cancelled() else result.exception()
        if error is None or (self._state.stopping and not isinstance(error, Exception)):
            return
        log.error("The leader function raised an exception.", exc_info=error)
        if not self._state.stopping:
            self.failed.set_result(None)


async def _until(condition: Callable[[], bool], deadline: float = float("inf")) -> None:
    while not condition() and time.monotonic() < deadline:  # noqa: ASYNC110 (processes and threads send no event)
        await asyncio.sleep(_POLL_SECONDS)


def _log_on_stop_failure(result: asyncio.Future[Any]) -> None:
    if not result.cancelled() and (error := result.exception()) is not None:
        log.error("on_stop raised an exception.", exc_info=error)
