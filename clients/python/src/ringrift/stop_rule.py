"""How leader functions, jobs and the blocks of locks are stopped: ask, interrupt, and then kill."""

from __future__ import annotations

import asyncio
import logging
import os
import signal
import threading
import time
from contextlib import suppress
from contextvars import Context
from types import FrameType
from typing import Any, NoReturn, Protocol

from . import errors
from .cleanups import enclosing_statements, is_last_clean_up, stack_of
from .exiting import exit_now
from .process.owned import POLL_SECONDS, Processes
from .running import logging_locks, until

log = logging.getLogger("ringrift")

_WEDGED_POLLS = 20


class Code(Protocol):
    task: asyncio.Task[Any] | None

    @property
    def ended(self) -> bool: ...

    def frame(self) -> FrameType | None: ...

    def processes(self) -> Processes: ...

    def interrupt(self, kind: type[errors.Interrupted]) -> None: ...


class Stop:
    """The stop of code that has just been asked to end.

    :ivar delivered: the last interruption has reached the code, which a blocking call delays
    :ivar terminated: its processes were signalled while it ran
    """

    def __init__(self, code: Code, seconds: float) -> None:
        self.interrupted = self.delivered = self.terminated = False
        self._code = code
        self._seconds = seconds
        self._deadline = time.monotonic() + seconds
        self._thread: int | None = None
        # The processes that a clean-up starts are spared until it ends.
        self._starts = code.processes().starts()

    async def run(self, patience: float) -> None:
        """Interrupts the code after `patience` seconds. Returns when it has ended with its processes, or time is up."""
        interrupt_at = time.monotonic() + patience
        while True:
            with suppress(asyncio.CancelledError):  # `asyncio.run` cancels all tasks, and then waits for them.
                await until(lambda: self._code.ended or self.interrupted, interrupt_at)
                await until(self._step, self._deadline)
                break
        self._code.processes().kill()

    def force(self) -> None:
        """Ends even a clean-up that was spared."""
        if not self.interrupted and not self._code.ended:
            self.interrupt()
        self._code.processes().kill()

    def has_clean_up(self) -> bool:
        """Whether ending the process now would cut a clean-up short, or skip it."""
        return not self._code.ended and (self.delivered or any(kind != "loop" for kind in self._statements()))

    def interrupt(self) -> None:
        stop = self

        class Interrupted(errors.Interrupted):
            def __init__(self) -> None:  # Python makes the instance when the exception reaches the thread.
                stop.delivered, stop._thread = True, threading.get_ident()

        if not self.interrupted and self._code.task is None:
            with suppress(RuntimeError):  # Python is exiting.
                Context().run(threading.Thread(target=self._exit_if_wedged, name="ringrift-stop", daemon=True).start)
        self.interrupted, self.delivered = True, self._code.task is not None
        self._code.interrupt(Interrupted)

    def _step(self) -> bool:
        code, processes = self._code, self._code.processes()
        if code.ended:
            return not processes.send(signal.SIGTERM)
        if not self.interrupted and (code.task or code.frame()) and not self._is_spared():
            self._starts = processes.starts()
            self.interrupt()
        if self._starts:
            self.terminated |= processes.send(signal.SIGTERM, among=self._starts)
            self._starts = set()
        return False

    def _is_spared(self) -> bool:
        if "finally" not in (statements := self._statements()):
            return False
        if not is_last_clean_up(statements) and time.monotonic() > self._deadline - self._seconds / 2:
            log.warning("Interrupting a `finally` inside a loop: half of the grace period has passed.")
            return False
        return True

    def _statements(self) -> list[str]:
        frames = [] if self._code.task else stack_of(self._code.frame())
        coroutine: Any = self._code.task and self._code.task.get_coro()
        while getattr(coroutine, "cr_frame", None) is not None:
            frames.append(coroutine.cr_frame)
            coroutine = coroutine.cr_await
        return list(enclosing_statements(frames))

    def _exit_if_wedged(self) -> None:
        """Code that ends frees the locks of `logging`. Until then the event loop may hang on them, so this is a thread."""
        polls = 0
        while not self._code.ended:
            time.sleep(POLL_SECONDS)
            holds = time.monotonic() > self._deadline and f"owner={self._thread} " in repr(logging_locks())
            is_leaked = holds and not any(frame.f_globals is vars(logging) for frame in stack_of(self._code.frame()))
            polls = polls + is_leaked if holds else 0
            if polls == _WEDGED_POLLS:
                abort(self._code, "interrupted code holds a lock of `logging` beyond its grace.")


def abort(code: Code, reason: str) -> NoReturn:
    """Ends the process for code that cannot be stopped. It does not depend on `logging`, which that code may block."""
    log.disabled = True
    code.processes().kill()
    with suppress(OSError):
        os.write(2, f"ringrift: Exiting: {reason}\n".encode())
    exit_now(1)
