"""The code inside a lock's `with`, and how it is stopped if the lock is lost."""

from __future__ import annotations

import asyncio
import dis
import inspect
import logging
import os
import sys
import threading
import time
import traceback
from types import FrameType

from .errors import Interrupted
from .process.owned import Processes
from .running import Interruptible, until
from .stop_rule import Stop

log = logging.getLogger("ringrift")

_ENTERING = {"__enter__", "enter_context"}
# A frame that calls with one of these is at a `with` or a `for`, and goes on to run that statement's body.
_STATEMENTS = {"SETUP_WITH", "BEFORE_WITH", "LOAD_SPECIAL", "FOR_ITER"}


class Block:
    """The thread or task that takes the lock makes it.

    :param caller: the frame that enters a synchronous `with`; None for an `async with`
    """

    def __init__(self, name: str, caller: FrameType | None = None) -> None:
        self.task = asyncio.current_task() if caller is None else None
        self.interrupted = False
        self._name = f"The block of the lock {name}"
        self._thread = threading.get_ident()
        self._frames = _frames_if_pooled(caller)
        self._inside = Interruptible()
        self._processes = Processes(self._name)
        self.ended = False

    def encloses(self, other: Block) -> bool:
        """Whether the other block, which waits for its lock, is inside this one."""
        return self.task is other.task and self._occupies(other._thread)

    def _occupies(self, thread: int) -> bool:
        if self._frames is None:
            return thread == self._thread
        top = sys._current_frames().get(thread)
        return top is not None and any(frame in self._frames for frame, _ in traceback.walk_stack(top))

    def enter(self) -> None:
        if self.task is None:
            self._processes.applies = lambda: threading.get_ident() != self._thread or self._occupies(self._thread)
        self._processes.enter(nested=True)
        self._inside.__enter__()

    def leave(self) -> None:
        self._inside.__exit__(None, None, None)
        self._processes.leave()
        self.ended, self._frames = True, []

    def disown(self) -> None:
        self._processes.applies = lambda: False

    def is_left_by_fork(self, error: BaseException | None) -> bool:
        if (is_fork := self._processes.pid != os.getpid()) and not isinstance(error, SystemExit):
            log.warning(
                "%s was left by a forked child. The lock stays with the parent. "
                "End the child inside the block, or fork first and take the lock in the child.",
                self._name,
            )
        return is_fork

    async def stop(self, patience: float, margin: float) -> None:
        """Waits `patience` seconds for it to notice the loss. Then it ends the block within `margin`, or logs an error."""
        stop, processes = Stop(self, patience + margin / 2), self._processes
        await stop.run(patience)
        if stop.has_clean_up() and not stop.interrupted:
            log.error("%s is still cleaning up, and is cut short. Increase ttl for a longer grace.", self._name)
        stop.force()
        await until(lambda: self.ended and not processes.any_running(), time.monotonic() + margin / 4)
        if not self.ended or processes.any_running():
            log.error(
                "%s has not ended, and may run beside the next holder. "
                "Check lock.lost between short steps, and let the store check lock.token.",
                self._name,
            )

    def frame(self) -> FrameType | None:
        return sys._current_frames().get(self._thread) if self._occupies(self._thread) else None

    def processes(self) -> Processes:
        return self._processes

    def interrupt(self, kind: type[Interrupted]) -> None:
        if self.task is not None:
            self.interrupted = self.task.cancel()
        elif self._occupies(self._thread):
            self._inside.interrupt(kind)


def _frames_if_pooled(frame: FrameType | None) -> list[FrameType] | None:
    """None if the thread stays in the block. Otherwise it is in the block only while it runs one of these frames.

    A pool may advance a generator into the block, as FastAPI does, and then give the thread other work.
    """
    thread, generators = threading.current_thread(), []
    while frame is not None and (frame.f_code.co_flags & inspect.CO_GENERATOR or frame.f_code.co_name in _ENTERING):
        generators += [frame] if frame.f_code.co_flags & inspect.CO_GENERATOR else []
        frame = frame.f_back
    if frame is None or thread is threading.main_thread() or thread.name.startswith("ringrift"):
        return None
    executed = [one.opname for one in dis.get_instructions(frame.f_code) if one.offset <= frame.f_lasti]
    if _STATEMENTS.intersection(executed[-2:]):
        return None
    if _ENTERING.intersection(frame.f_code.co_names):
        return [*generators, frame] if generators else None
    return generators
