"""Finds the child processes that belong to one call of a function, in a process that other calls share.

Processes that are shared, such as a server or a pool in a global variable, must survive the end of that call.
"""

from __future__ import annotations

import asyncio
import subprocess
import sys
import threading
import time
from collections.abc import Iterable, Sequence
from contextlib import suppress
from itertools import islice
from multiprocessing.process import BaseProcess
from pathlib import Path
from types import FrameType, ModuleType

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

    def any_running(self) -> bool:
        """It is always false on systems without /proc."""
        return any(tick is not None and _start_tick(pid) == tick for pid, tick in self._started.items())


def owned_processes(frames: Sequence[FrameType], thread: threading.Thread | None, began: float) -> set[int]:
    """The pids of the processes that a call has started and refers to in local variables, or runs by `os.system`.

    :param frames: the call's stack
    :param thread: the thread that the call has for itself, if any
    :param began: when the call began, by `time.monotonic`
    """
    if sys.platform != "linux":
        return set()
    users = [frame for frame in frames if not _is_standard_or_ours(frame)]
    pids = _reachable([value for frame in users for value in list(frame.f_locals.values())])
    if pids:
        modules = {id(frame.f_globals): frame.f_globals for frame in users}
        pids -= _reachable([value for names in modules.values() for value in list(names.values())])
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


def _reachable(values: list[object]) -> set[int]:
    """The pids of the process objects among these values, or close below them."""
    pids: set[int] = set()
    for _ in range(_DEPTH + 1):
        below: list[object] = []
        for value in values:
            # A user's object may raise anything, and its thread may change it meanwhile.
            with suppress(Exception):
                if (pid := _pid(value)) is not None:
                    pids.add(pid)
                elif len(below) < _MAX_OBJECTS:
                    below.extend(islice(_parts(value), _MAX_ENTRIES))
        values = below
    return pids


def _pid(value: object) -> int | None:
    # `isinstance` would run the code of lazy proxies, so only their types are asked.
    if issubclass(type(value), (subprocess.Popen, asyncio.subprocess.Process)):
        return value.pid if value.returncode is None else None  # type: ignore[attr-defined]
    # Daemons are the workers of a Pool or a DataLoader, which ends them itself and may hang if one is missing.
    if issubclass(type(value), BaseProcess) and not value.daemon:  # type: ignore[attr-defined]
        return value.pid  # type: ignore[attr-defined, no-any-return]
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
