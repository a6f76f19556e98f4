"""Finds the child processes that belong to one call of a function, in a process that other calls share.

Processes that are shared, such as a server or a pool in a global variable, must survive the end of that call.
"""

from __future__ import annotations

import asyncio
import signal
import subprocess
import sys
import threading
import time
import traceback
from collections.abc import Iterable, Sequence
from contextlib import suppress
from itertools import islice
from multiprocessing.process import BaseProcess
from pathlib import Path
from types import FrameType, ModuleType
from typing import Any

from .awaited import awaited_process
from .supervisor import descendants, send

# This reaches the processes of an executor, which keeps them in a dict in an attribute.
_DEPTH = 3
_MAX_ENTRIES = 256
_MAX_OBJECTS = 20_000
_TICKS_PER_SECOND = 100  # Linux uses this unit in /proc, whatever its timer's frequency.


class Processes:
    """Some processes with their descendants. One that has ended is not confused with a later one with its pid."""

    def __init__(self, roots: Iterable[int] = ()) -> None:
        self._started = {
            pid: _start_tick(pid) for root in roots for pid in (root, *(below for below, _, _ in descendants(root)))
        }

    def __bool__(self) -> bool:
        return bool(self._started)

    def send(self, number: int) -> None:
        for pid, tick in self._started.items():
            if _start_tick(pid) == tick:
                send(pid, number)

    def kill(self) -> None:
        self.send(getattr(signal, "SIGKILL", signal.SIGTERM))  # Windows has no SIGKILL.

    def any_running(self) -> bool:
        """It is always false on systems without /proc."""
        return any(tick is not None and _start_tick(pid) == tick for pid, tick in self._started.items())


def stack_of(thread: threading.Thread | None, task: asyncio.Task[Any] | None) -> list[FrameType]:
    """The frames of a thread, the innermost first, and then those of a task."""
    innermost = sys._current_frames().get(thread.ident or 0) if thread is not None and thread.is_alive() else None
    frames = [frame for frame, _ in traceback.walk_stack(innermost)] if innermost is not None else []
    coroutine: Any = task.get_coro() if task is not None else None
    while getattr(coroutine, "cr_frame", None) is not None:
        frames.append(coroutine.cr_frame)
        coroutine = coroutine.cr_await
    return frames


def processes_of(thread: threading.Thread | None, task: asyncio.Task[Any] | None, began: float) -> set[int]:
    """The pids of the processes that have to end with the call that runs in this thread or task."""
    frames = stack_of(thread, task)
    pids = owned_processes(frames, thread, began)
    # No exception reaches a thread that waits for a process, so that process has to end even if it is shared.
    if thread is not None and frames and (awaited := awaited_process(frames[0])) is not None:
        pids.add(awaited)
    return pids


def local_objects(frames: Sequence[FrameType], kinds: tuple[type, ...]) -> list[object]:
    """The objects of these kinds that the user's frames refer to in local variables, and not in global ones."""
    users = [frame for frame in frames if not _is_standard_or_ours(frame)]
    found = _reachable([value for frame in users for value in list(frame.f_locals.values())], kinds)
    if not found:
        return []
    modules = {id(frame.f_globals): frame.f_globals for frame in users}
    shared = _reachable([value for names in modules.values() for value in list(names.values())], kinds)
    return [value for key, value in found.items() if key not in shared]


def owned_processes(frames: Sequence[FrameType], thread: threading.Thread | None, began: float) -> set[int]:
    """The pids of the processes that a call has started and refers to in local variables, or runs by `os.system`.

    :param frames: the call's stack
    :param thread: the thread that the call has for itself, if any
    :param began: when the call began, by `time.monotonic`
    """
    if sys.platform != "linux":
        return set()
    processes = local_objects(frames, (subprocess.Popen, asyncio.subprocess.Process, BaseProcess))
    pids = {pid for process in processes if (pid := _pid(process)) is not None}
    if thread is not None:
        pids |= _awaited_in_c(thread)
    first_tick = int((time.clock_gettime(time.CLOCK_BOOTTIME) - (time.monotonic() - began)) * _TICKS_PER_SECOND)
    return {pid for pid in pids if (tick := _start_tick(pid)) is not None and tick >= first_tick}


def _awaited_in_c(thread: threading.Thread) -> set[int]:
    """The newest child of a thread that waits for a child in the kernel, as it does in `os.system`."""
    task = Path(f"/proc/self/task/{thread.native_id}")
    with suppress(OSError):
        if (task / "wchan").read_text() == "do_wait":
            return set(map(int, (task / "children").read_text().split()[-1:]))
    return set()


def _is_standard_or_ours(frame: FrameType) -> bool:
    package = str(frame.f_globals.get("__name__")).partition(".")[0]
    return package == "ringrift" or package in sys.stdlib_module_names


def _reachable(values: list[object], kinds: tuple[type, ...]) -> dict[int, object]:
    """The objects of these kinds among the values, or close below them, by their ids."""
    found: dict[int, object] = {}
    for _ in range(_DEPTH + 1):
        below: list[object] = []
        for value in values:
            # A user's object may raise anything, and its thread may change it meanwhile.
            with suppress(Exception):
                # `isinstance` would run the code of lazy proxies, so only their types are asked.
                if issubclass(type(value), kinds):
                    found[id(value)] = value
                elif len(below) < _MAX_OBJECTS:
                    below.extend(islice(_parts(value), _MAX_ENTRIES))
        values = below
    return found


def _pid(process: Any) -> int | None:
    with suppress(AttributeError, ValueError):  # The object is not yet initialized, or closed.
        # Daemons are the workers of a Pool or a DataLoader, which ends them itself and may hang if one is missing.
        spared = process.daemon if isinstance(process, BaseProcess) else process.returncode is not None
        return None if spared else process.pid
    return None


def _parts(value: object) -> Iterable[object]:
    if type(value) in (list, tuple, set):
        return value  # type: ignore[return-value]
    if issubclass(type(value), (type, ModuleType, BaseProcess)):
        return ()
    names: dict[object, object] = value if type(value) is dict else object.__getattribute__(value, "__dict__")
    return names.values()


def _start_tick(pid: int) -> int | None:
    """When a process started, in ticks since the boot. None if it has ended, or if there is no /proc."""
    with suppress(OSError, IndexError):
        fields = Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()
        return None if fields[0] == b"Z" else int(fields[19])
    return None
