"""One call of a leader function, and the steps that stop it."""

import asyncio
import logging
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Any

from .cleanups import enclosing_statements, is_last_clean_up, stack_of
from .confirmation import Confirmation
from .errors import StaleEpoch
from .exiting import exit_now
from .process.hooks import note_waiting_for_stop
from .process.owned import POLL_SECONDS
from .running import Running
from .stop_readers import StopReaders
from .stop_rule import ASK_SECONDS, until
from .worker.stacks import format_stack

log = logging.getLogger("ringrift")

# Even without a grace period, an interrupted function needs a moment.
_SHORTEST_GRACE = 0.2
_REPEAT_SECONDS = 1.0
# After a stall, the client has an answer or begins the stop within 1 s, unless its event loop is still blocked.
_CONFIRM_SECONDS = 1.5
# The event loop keeps only weak references to its tasks.
_overdue: set[asyncio.Task[None]] = set()
_call: ContextVar[LeadCall] = ContextVar("ringrift_lead_call")


@dataclass
class CallState:
    """The epoch of a call, and how far its stop has come. The call's client reads it, in any thread."""

    epoch: int | None = None
    stopping: bool = False
    interrupted: bool = False
    readers: StopReaders | None = None
    confirmation: Confirmation = field(default_factory=Confirmation)

    def read_stopping(self) -> bool:
        if self.confirmation.is_overdue():
            for nap in self._naps_until_confirmed(_CONFIRM_SECONDS if self.confirmation.can_block() else 0):
                time.sleep(nap)
        stopping = self.stopping
        if self.readers is not None:
            note_waiting_for_stop()
            if stopping:
                self.readers.add_caller()
        return stopping

    def raise_epoch(self, epoch: int) -> None:
        """A call that has to stop keeps its epoch, so that a fence can reject what it leaves behind."""
        if not self.stopping:
            self.epoch = epoch

    def naps(self, seconds: float, error: type[BaseException]) -> Iterator[float]:
        """Splits a sleep into short ones, and raises `error` when the call is interrupted."""
        if self.readers is not None:
            note_waiting_for_stop()
        end = time.monotonic() + seconds
        cleans_up = self.stopping and is_last_clean_up(enclosing_statements(stack_of(sys._getframe())))
        while cleans_up or not self.interrupted:
            yield max(0.0, min(end - time.monotonic(), POLL_SECONDS))
            if time.monotonic() >= end:
                yield from self._naps_until_confirmed(_CONFIRM_SECONDS)
                if cleans_up or not (self.interrupted or (self.stopping and self.confirmation.is_overdue())):
                    return
                break
        if (call := _call.get(None)) is not None and call._state is self:
            call.note_woken()
        raise error

    def _naps_until_confirmed(self, seconds: float) -> Iterator[float]:
        """Holds the function after a stall in which the leader may have moved. Without an answer in time, it stops."""
        end = time.monotonic() + seconds
        while not self.stopping and self.confirmation.is_overdue():
            if time.monotonic() < end:
                yield POLL_SECONDS
            else:
                self.stopping = self.confirmation.given_up = True


class LeadCall(Running):
    """Starts the function.

    :ivar failed: is done if the function has raised an exception before it was told to stop
    :ivar cut_short: its clean-up or `on_stop` has outlasted the grace period
    """

    def __init__(self, function: Callable[[Any], Any], client: object, state: CallState) -> None:
        self._state = state
        self.cut_short = False
        self.failed: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        _call.set(self)
        super().__init__(function, client, name="ringrift-lead")
        state.readers = self.readers
        self.result.add_done_callback(self._on_end)

    def note_woken(self) -> None:
        """If `cluster.sleep` raises in the function itself, that needs no other interruption."""
        with suppress(RuntimeError):  # This is another thread, without an event loop.
            if asyncio.current_task() is self.task if self.task else threading.get_ident() == self._thread:
                self.interrupted = self.delivered = True

    async def stop(
        self,
        on_stop: Callable[[], Any] | None,
        grace: float,
        fenced: bool,
        safe_overtime: Callable[[], float] = lambda: 0.0,
    ) -> bool:
        """Calls `on_stop`, then stops the function. Returns whether both have ended in time."""
        grace, began = max(grace, _SHORTEST_GRACE), time.monotonic()
        self.begin_stop(grace * 0.9, safe_overtime)  # Killed processes need a moment to disappear.
        self._state.stopping = True
        asking = Running(on_stop or bool, name="ringrift-lead-stop")
        asking.result.add_done_callback(_log_on_stop_failure)

        def ended() -> bool:
            return self.ended and asking.ended and not self.processes.any_running()

        with suppress(asyncio.CancelledError):  # `asyncio.run` cancels all tasks, and then waits for them.
            await asyncio.wait([asking.result], timeout=grace / 2)
        self._state.interrupted = True
        await self.finish_stop(max(2 * POLL_SECONDS, began + min(ASK_SECONDS, grace / 4) - time.monotonic()))
        await self._until_past(ended, began + grace)
        self.cut_short = self.has_clean_up() or not asking.ended
        for name, call in ("on_stop", asking), ("The leader function", self):
            if not call.ended:
                log.error(
                    "%s did not stop within the grace period of %g s. "
                    "Wait with cluster.sleep(), give blocking calls a timeout, or increase grace.\n%s",
                    name,
                    grace,
                    format_stack(call.frame()),
                )
        if fenced:
            self.force()
        elif not self.ended:
            _overdue.add(task := asyncio.create_task(self._keep_interrupting(grace)))
            task.add_done_callback(_overdue.discard)
        return ended()

    async def _keep_interrupting(self, grace: float) -> None:
        """A blocked thread is harmless, because the exception awaits it. One that catches it would work for ever."""
        patience = _REPEAT_SECONDS if self.delivered else max(grace, _REPEAT_SECONDS)
        for seconds in (patience, _REPEAT_SECONDS, _REPEAT_SECONDS):
            self._interrupt()
            await until(lambda: self.delivered or self.ended)
            await asyncio.wait([self.result], timeout=seconds)
            if self.ended:
                return
        log.critical(
            "Exiting: the leader function ignored three interruptions, and may be running beside the new leader. "
            "Use `except Exception`, not a bare `except`, so that Interrupted and CancelledError pass."
        )
        exit_now(1)

    def _on_end(self, result: asyncio.Future[Any]) -> None:
        error = asyncio.CancelledError() if result.cancelled() else result.exception()
        if error is None or (self._state.stopping and not isinstance(error, Exception)):
            return
        if isinstance(error, StaleEpoch):  # Any handover can overtake a request.
            log.warning("The leader function has ended: %s", error)
        else:
            log.error("The leader function raised an exception.", exc_info=error)
        if not self._state.stopping:
            self.failed.set_result(None)


def _log_on_stop_failure(result: asyncio.Future[Any]) -> None:
    if not result.cancelled() and (error := result.exception()) is not None:
        log.error("on_stop raised an exception.", exc_info=error)
