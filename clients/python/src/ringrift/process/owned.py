"""The processes of one job, leader function or lock's block, in a process that it shares with others."""

import asyncio
import contextvars
import logging
import os
import re
import signal
import sys
import threading
import time
import weakref
from collections.abc import Callable, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from . import hooks, pools
from .hooks import Delegates, Start
from .shared import shared_among
from .supervisor import send

log = logging.getLogger("ringrift")

POLL_SECONDS = 0.05
_THREADS_END_SECONDS = 0.5
_HELPER_THREADS = ("ringrift", "AnyIO", "asyncio-waitpid", "waitpid")  # These may be idle.
_SPARE_RECORDS = 256
_TICKS_PER_SECOND = 100  # Linux uses this unit in /proc, whatever its timer's frequency.

_Identity = tuple[int, int]  # A start time and a pid, because pids are reused.


class Processes:
    """The processes that some code has started and does not share, with their descendants, at any moment.

    It uses no mutex, because an interruption could leave that held.

    :ivar handles: the leaders and workers inside which the code runs
    :ivar threads: the other threads that work for it now
    """

    def __init__(self, name: str) -> None:
        self.pid = os.getpid()
        self.task: weakref.ref[Any] | None = None
        self.threads: dict[threading.Thread, Delegates] = {}
        self.handles = hooks.handles.get()
        self.is_stopping = False
        self._name = name
        self._began = time.clock_gettime(time.CLOCK_BOOTTIME) if sys.platform == "linux" else 0.0
        self._starts: dict[Start, Delegates] = {}
        self._max_starts = _SPARE_RECORDS
        self._origins: dict[_Identity, Start] = {}
        self._is_shared: dict[Start, bool] = {}
        self._reported_shared: set[Start] = set()
        self._signalled: dict[int, set[_Identity]] = {}
        self._unless: Callable[[], bool] | None = None
        self._killed = self._reported = self._disowned = False

    def enter(self, nested: bool = False, unless: Callable[[], bool] | None = None) -> None:
        """Owns what the present context starts from now on. If it is `nested`, the outer owners do so too."""
        hooks.install()
        self._unless = unless
        with suppress(RuntimeError, TypeError):  # There is no task.
            self.task = weakref.ref(asyncio.current_task())
        hooks.owners.set({**(_outer_owners(self) if nested else {}), self: ()})

    def leave(self) -> None:
        hooks.owners.set(_outer_owners(self))

    def disown(self) -> None:
        """Gives up the tasks and threads that outlive the code."""
        self._disowned, self._unless = True, None

    def owns_caller(self) -> bool:
        """Whether the calling code, whose context names this owner, still works for it."""
        unless = self._unless
        return self.pid == os.getpid() and not self._disowned and not (unless and unless())

    def expect(self, start: Start, path: Delegates) -> None:
        if len(self._starts) > self._max_starts:
            self._scan()
            self._max_starts = 2 * len(self._starts) + _SPARE_RECORDS
        self._starts[start] = path
        if self._killed:
            call_in_thread(POLL_SECONDS, self._kill_late, start)

    def add(self, start: Start) -> None:
        for tick, pid, _ in _stat(start.pid):
            # One hook can run inside another, as `os.fork` does in `Process.start`.
            if (inner := self._origins.setdefault((tick, pid), start)) is not start:
                inner.objects += start.objects
                inner.is_pool_worker, inner.pool = start.is_pool_worker, start.pool

    def any_running(self) -> bool:
        return bool(self._running())

    def starts(self) -> set[Start | int]:
        """The starts so far, for `send`. Outside Linux, processes have no record, so their pids stand for them."""
        return {*self.note_awaited(), *self._starts.copy()}

    def send(self, number: int, among: set[Start | int] | None = None) -> bool:
        """Signals each process once: many take a second SIGTERM as an order to hurry. Returns whether there is any."""
        running = {one for one in self._running() if among is None or self._origins.get(one, one[1]) in among}
        earlier, self._signalled[number] = self._signalled.get(number, set()), running
        for _, pid in sorted(running - earlier):
            send(pid, number)
        return bool(running)

    def kill(self) -> None:
        """Also kills what is started later."""
        if not self._killed and self.threads:
            call_in_thread(_THREADS_END_SECONDS, self._report_threads)
        self._killed = True
        self._end_pools()
        number = getattr(signal, "SIGKILL", signal.SIGTERM)  # Windows has no SIGKILL.
        if self.send(number):
            self.send(number)  # One may have forked meanwhile.
            if not self._reported:
                self._reported = True
                log.warning("%s had processes that did not end in time. They were killed.", self._name)
        self._report_shared()

    def _end_pools(self) -> None:
        """Afterwards, their workers and those workers' children count like other processes."""
        workers = {
            start: (start.pool, *path)
            for start, path in self._starts.copy().items()
            if start.pool and start not in self._is_shared and not pools.is_idle(start.pool())
        }
        self._decide_sharing(workers)
        for start, (reference, *_) in workers.items():
            if not self._is_shared.get(start) and (pool := reference()) is not None:
                pools.terminate(pool)

    def _decide_sharing(self, holders: Mapping[Start, Delegates]) -> None:
        shared = shared_among(holder() for path in holders.values() for holder in path)
        self._is_shared.update({start: any(id(holder()) in shared for holder in holders[start]) for start in holders})

    def _report_shared(self) -> None:
        shared = {start for start, is_shared in self._is_shared.copy().items() if is_shared}
        new, self._reported_shared = shared - self._reported_shared, shared
        if spared := [pid for (_, pid), start in self._origins.copy().items() if start in new]:
            log.warning("%s leaves the processes %s running: a global variable shares them.", self._name, spared)

    def _kill_late(self, start: Start) -> None:
        is_complete = start.is_complete
        self.kill()
        if not is_complete and not self._is_shared.get(start):
            call_in_thread(POLL_SECONDS, self._kill_late, start)

    def _report_threads(self) -> None:
        threads = self.threads.copy()
        shared = shared_among(step() for path in threads.values() for step in path)
        for thread, path in threads.items():
            if not thread.name.startswith(_HELPER_THREADS) and not any(id(step()) in shared for step in path):
                log.warning("%s was stopped, but its work in the thread %s goes on.", self._name, thread.name)

    def note_awaited(self) -> set[int]:
        """No exception reaches code that waits for its process, so that has to end even if it is shared."""
        awaited = {
            pid
            for pid, owners in hooks.waits.copy().values()
            if self in owners and not any(isinstance(step(), threading.Thread) for step in owners[self])
        }
        self._unshare(awaited)
        return awaited

    def note_cancelled_wait(self, pid: int) -> None:
        if self.is_stopping:
            self._unshare({pid})
            if self._killed:  # The cancellation has arrived after the grace.
                self.kill()

    def _unshare(self, pids: set[int]) -> None:
        """A pool's workers are left out, because they must end together with their pool."""
        self._is_shared.update({start: False for start in self._starts.copy() if start.pid in pids and not start.pool})

    def _running(self) -> set[_Identity]:
        awaited = self.note_awaited()
        if sys.platform != "linux":
            return {(0, pid) for pid in awaited}
        origins = self._scan() if self._starts else {}
        starts = {start for start in origins.values() if not start.is_pool_worker}
        new = {start: start.objects + self._starts.get(start, ()) for start in starts if start not in self._is_shared}
        self._decide_sharing(new)
        return {identity for identity, start in origins.items() if self._is_shared.get(start) is False}

    def _scan(self) -> dict[_Identity, Start]:
        """Finds the live processes of all starts, and forgets the starts that have none."""
        complete = {start for start in self._starts.copy() if start.is_complete and not (start.pool and start.pool())}
        known, by_mark = self._origins.copy(), {start.mark: start for start in self._starts.copy()}
        found: dict[_Identity, Start] = {}
        by_pid: dict[int, Start] = {}
        for tick, pid, parent in sorted(row for path in Path("/proc").glob("[0-9]*") for row in _stat(int(path.name))):
            if tick >= int(self._began * _TICKS_PER_SECOND) or (tick, pid) in known:
                start = known.get((tick, pid)) or by_pid.get(parent) or by_mark.get(_mark_of(pid))
                # A resource tracker serves its whole program, and cleans up after it.
                if start is not None and b".resource_tracker import main" not in _read(pid, "cmdline"):
                    found[tick, pid] = by_pid[pid] = self._origins[tick, pid] = start
        for identity in known.keys() - found.keys():
            self._origins.pop(identity, None)
        # A process shows no mark during an exec, so a stop must be able to look again.
        for start in complete - set(found.values()) if len(complete) > _SPARE_RECORDS // 2 else ():
            self._starts.pop(start, None)
            self._is_shared.pop(start, None)
        return found


def _outer_owners(inner: Processes) -> hooks.Owners:
    return {owner: path for owner, path in hooks.owners.get({}).items() if owner is not inner and owner.owns_caller()}


def call_in_thread(seconds: float, action: Callable[..., None], *arguments: object) -> None:
    timer = threading.Timer(seconds, action, arguments)
    timer.daemon = True
    with suppress(RuntimeError):  # Python is exiting.
        contextvars.Context().run(timer.start)


def _read(pid: int, name: str) -> bytes:
    with suppress(OSError), open(f"/proc/{pid}/{name}", "rb", buffering=0) as file:  # noqa: PTH123 (this is faster)
        return file.read()
    return b""


def _stat(pid: int) -> list[tuple[int, int, int]]:
    """The start time, pid and parent of a process, or nothing if it has ended."""
    fields = _read(pid, "stat").rpartition(b")")[2].split()
    return [(int(fields[19]), pid, int(fields[1]))] if fields and fields[0] != b"Z" else []


def _mark_of(pid: int) -> str:
    pattern = hooks.mark_variable().encode() + rb"=(\w+)"
    found = re.search(pattern, _read(pid, "environ")) or re.search(pattern, _read(pid, "maps"))
    return found[1].decode() if found else ""
