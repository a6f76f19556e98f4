"""The code inside a lock's `with`, and how it is stopped if the lock is lost."""

import asyncio
import inspect
import logging
import os
import sys
import threading
import time
from types import FrameType

from .cleanups import stack_of
from .handles import running_loop
from .running import CallThread
from .stop_rule import Stoppable, until

log = logging.getLogger("ringrift")

_ENTERING = {"__enter__", "enter_context"}
# These packages call functions in the threads of pools.
_POOLS = {"anyio", "concurrent", "multiprocessing", "ringrift", "trio"}


class Block(Stoppable):
    """The thread or task that takes the lock makes it.

    :param caller: the frame that enters a synchronous `with`; None for an `async with`
    """

    def __init__(self, name: str, caller: FrameType | None = None) -> None:
        super().__init__(f"The block of the lock {name}")
        self.task = asyncio.current_task() if caller is None else None
        self._thread = threading.get_ident()
        self._frames = _frames_if_pooled(caller)
        self._is_left = False

    @property
    def ended(self) -> bool:
        return self._is_left

    def encloses(self, other: Block) -> bool:
        """Whether the other block, which waits for its lock, is inside this one."""
        return self.task is other.task and self._occupies(other._thread)

    def _occupies(self, thread: int) -> bool:
        if self._frames is None:
            return thread == self._thread
        return any(frame in self._frames for frame in stack_of(sys._current_frames().get(thread)))

    def _is_thread_elsewhere(self) -> bool:
        return self.task is None and threading.get_ident() == self._thread and not self._occupies(self._thread)

    def enter(self) -> None:
        self.processes.enter(nested=True, unless=self._is_thread_elsewhere)
        self._inside.__enter__()

    def leave(self) -> None:
        self._inside.__exit__()
        self.processes.leave()
        self._is_left, self._frames = True, []

    def is_left_by_fork(self, error: BaseException | None) -> bool:
        if (is_fork := self.processes.pid != os.getpid()) and not isinstance(error, SystemExit):
            log.warning(
                "%s was left by a forked child. The lock stays with the parent. "
                "End the child inside the block, or fork first and take the lock in the child.",
                self.name,
            )
        return is_fork

    async def stop(self, patience: float, margin: float) -> None:
        """Waits `patience` seconds for it to notice the loss. Then it ends the block within `margin`, or logs an error."""
        self.begin_stop(patience + margin / 2)
        await self.finish_stop(patience)
        if self.has_clean_up() and not self.interrupted:
            log.error("%s is still cleaning up, and is cut short. Increase ttl for a longer grace.", self.name)
        self.force()
        await until(lambda: self.ended and not self.processes.any_running(), time.monotonic() + margin / 4)
        if not self.ended or self.processes.any_running():
            log.error(
                "%s has not ended, and may run beside the next holder. "
                "Check lock.lost between short steps, and let the store check lock.token.",
                self.name,
            )

    def frame(self) -> FrameType | None:
        return super().frame() if self._occupies(self._thread) else None


def _frames_if_pooled(frame: FrameType | None) -> list[FrameType] | None:
    """None if the thread stays in the block. Otherwise it is in the block only while it runs one of these frames.

    A pool may advance a generator into the block, as FastAPI does, and then give the thread other work.
    """
    thread, generators = threading.current_thread(), []
    while frame is not None and (frame.f_code.co_flags & inspect.CO_GENERATOR or frame.f_code.co_name in _ENTERING):
        generators += [frame] if frame.f_code.co_flags & inspect.CO_GENERATOR else []
        frame = frame.f_back
    if frame is None or thread is threading.main_thread() or isinstance(thread, CallThread) or running_loop():
        return None
    if str(frame.f_globals.get("__name__")).partition(".")[0] in _POOLS:
        return generators
    return [*generators, frame] if generators else None
