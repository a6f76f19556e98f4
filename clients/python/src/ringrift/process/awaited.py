"""Finds the child process that a thread is waiting for."""

from __future__ import annotations

import subprocess
from multiprocessing.process import BaseProcess
from types import FrameType

_WAITING = ("wait", "communicate", "join")


def awaited_process(frame: FrameType | None) -> int | None:
    """The pid of the process that this stack waits for in `subprocess` or `multiprocessing`, if any."""
    while frame is not None:
        if frame.f_code.co_name in _WAITING:
            process = frame.f_locals.get("self")
            if isinstance(process, subprocess.Popen):
                return process.pid if process.returncode is None else None
            if isinstance(process, BaseProcess):
                return process.pid
        frame = frame.f_back
    return None
