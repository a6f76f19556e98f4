"""Runs a command for each work item. The item is in its environment, and its exit status is the outcome."""

from __future__ import annotations

import asyncio
import json
import os
import shlex
import tempfile
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..values import as_progress, cut, encode
from .handle import Work
from .outcome import INTERRUPTED, MAX_RESULT_BYTES, Outcome
from .supervised import SupervisedExecution

_PROGRESS_POLL_SECONDS = 0.5
_MAX_PROGRESS_FILE_BYTES = 65_536
# Linux refuses to start a program with a variable of more than 128 KiB.
_MAX_VARIABLE_BYTES = 100_000


@dataclass(frozen=True)
class CommandHandler:
    """:ivar fatal_statuses: exit statuses after which the work item is not tried again"""

    command: Sequence[str]
    fatal_statuses: Sequence[int] = ()

    @property
    def name(self) -> str:
        return f"the command {cut(shlex.join(self.command), 100)}"

    def prepare(self, work: Work, grace: float) -> CommandExecution:
        return CommandExecution(self, work, grace)


class CommandExecution(SupervisedExecution):
    def __init__(self, handler: CommandHandler, work: Work, grace: float) -> None:
        super().__init__(work, grace)
        self._handler = handler
        self._cut_short = False
        self._progress_content = b""

    def _terminate(self) -> None:
        if not self._must_end:
            tree = self._tree
            self._cut_short = tree is None or not (tree.exited.done() or tree.ignores_sigterm())
        super()._terminate()

    async def _run(self) -> Outcome:
        with _scratch_directory() as directory:
            config, progress, result = (Path(directory, name) for name in ("config.json", "progress", "result"))
            environment = {
                "RINGRIFT_WORK_CONFIG_FILE": str(config),
                "RINGRIFT_WORK_PROGRESS_FILE": str(progress),
                "RINGRIFT_WORK_RESULT_FILE": str(result),
            }
            document = json.dumps(self._work.config)
            config.write_text(document)
            if len(document) <= _MAX_VARIABLE_BYTES:
                environment["RINGRIFT_WORK_CONFIG"] = document
            if self._work.last_progress is not None:
                progress.write_bytes(encode(self._work.last_progress))
            finished = asyncio.create_task(self._finish(await self._start(self._handler.command, environment)))
            while not finished.done():
                await asyncio.wait([finished], timeout=_PROGRESS_POLL_SECONDS)
                self._read_progress(progress)
            return self._outcome(finished.result(), result)

    def _read_progress(self, file: Path) -> None:
        with suppress(OSError), file.open("rb") as opened:
            opened.seek(max(0, os.fstat(opened.fileno()).st_size - _MAX_PROGRESS_FILE_BYTES))
            content = opened.read(_MAX_PROGRESS_FILE_BYTES).strip()
            if content not in (b"", self._progress_content):
                self._progress_content = content
                value = _json_or_text(content)
                if isinstance(value, str) and b"\n" in content:  # The command appends a line for each report.
                    value = _json_or_text(content.splitlines()[-1])
                self._work._set_progress(as_progress(value))

    def _outcome(self, status: int, result: Path) -> Outcome:
        if status != 0:
            fatal = status in self._handler.fatal_statuses and not self._cut_short
            return Outcome("fatal" if fatal else "failed", error=f"The command {self._describe_exit(status)}.")
        if not result.exists():
            # Many programs answer SIGTERM by saving and exiting with 0. Running them again is the smaller harm.
            return INTERRUPTED if self._cut_short else Outcome("completed")
        if (size := result.stat().st_size) > MAX_RESULT_BYTES:
            return Outcome.too_large(size)
        return Outcome.of_result(_json_or_text(result.read_bytes()) if size else None)


def _json_or_text(content: bytes) -> Any:
    try:
        return json.loads(content)
    except (ValueError, RecursionError):
        return content.decode("utf-8-sig", errors="replace").rstrip("\r\n")


def _scratch_directory() -> tempfile.TemporaryDirectory[str]:
    try:
        parent = tempfile.gettempdir()
    except FileNotFoundError:
        parent = "/dev/shm"  # It is writable even in a container with a read-only root file system.
    return tempfile.TemporaryDirectory(prefix="ringrift-", dir=parent, ignore_cleanup_errors=True)
