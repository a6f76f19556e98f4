"""Runs a command for each work item. The item is in its environment, and its exit status is the outcome."""

import asyncio
import json
import os
import re
import shlex
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..decoding import decode
from ..suspension import SUSPENDED_FILE_VARIABLE
from ..values import ExactEncoder, as_progress, cut, encode, plain
from .handle import Work
from .mailbox import scratch_directory
from .outcome import MAX_RESULT_BYTES, SIGNALLED, Outcome
from .supervised import SupervisedExecution

_PROGRESS_POLL_SECONDS = 0.5
_MAX_PROGRESS_FILE_BYTES = 1 << 20
_CONTINUATION_BYTES = bytes(range(0x80, 0xC0))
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

    async def close(self, grace: float) -> None:
        """Nothing is kept between items."""


class CommandExecution(SupervisedExecution):
    def __init__(self, handler: CommandHandler, work: Work, grace: float) -> None:
        super().__init__(work, grace)
        self._handler = handler
        self._progress_content = ""
        self._refused_progress: str | None = None

    async def _run(self) -> Outcome:
        with tempfile.TemporaryDirectory(
            prefix="ringrift-", dir=scratch_directory(), ignore_cleanup_errors=True
        ) as directory:
            names = ("config.json", "progress", "result", "finished", "suspended")
            config, progress, result, finished, suspended = (Path(directory, name) for name in names)
            environment = {
                "RINGRIFT_WORK_CONFIG_FILE": str(config),
                "RINGRIFT_WORK_PROGRESS_FILE": str(progress),
                "RINGRIFT_WORK_RESULT_FILE": str(result),
                "RINGRIFT_WORK_FINISHED_FILE": str(finished),
                SUSPENDED_FILE_VARIABLE: str(suspended),
            }
            document = json.dumps(plain(self._work.config), cls=ExactEncoder)
            config.write_text(document)
            if len(document) <= _MAX_VARIABLE_BYTES:
                environment["RINGRIFT_WORK_CONFIG"] = document
            if self._work.last_progress is not None:
                progress.write_bytes(encode(self._work.last_progress))
            tree = await self._start(self._handler.command, environment)
            status = asyncio.create_task(self._finish(tree))
            while not status.done():
                await asyncio.wait([status], timeout=_PROGRESS_POLL_SECONDS)
                self._read_progress(progress, is_complete=status.done() and status.result() == 0)
                tree.note_handler()
            if self._refused_progress is not None:
                return Outcome("failed", error=self._refused_progress)
            # Many programs answer SIGTERM by saving, reporting and exiting with 0, in the middle of their work.
            if tree.cut_short and not (status.result() == 0 and finished.exists()):
                return SIGNALLED
            outcome = self._outcome(status.result(), result)
            return Outcome.suspended(outcome.error) if outcome.kind == "failed" and suspended.exists() else outcome

    def _read_progress(self, file: Path, is_complete: bool) -> None:
        try:
            content = _read_end(file, is_complete).strip()
            if content not in ("", self._progress_content):
                self._progress_content = content
                value = _json_or_text(content)
                if isinstance(value, str):  # The command may append a line for each report, or redraw a bar.
                    value = _json_or_text(re.split(r"[\r\n]", content)[-1])
                self._work._set_progress(as_progress(value))
        except ValueError as refused:
            if self._refused_progress is None:
                self._refused_progress = f"RINGRIFT_WORK_PROGRESS_FILE: {refused}"
                self.interrupt()
                asyncio.get_running_loop().call_later(self._grace, self.kill)

    def _outcome(self, status: int, result: Path) -> Outcome:
        if status != 0:
            fatal = status in self._handler.fatal_statuses
            return Outcome(
                "fatal" if fatal else "failed", error=f"The command {self._describe_exit(status)}.", is_exit=True
            )
        if not result.exists():
            return Outcome("completed")
        if (size := result.stat().st_size) > MAX_RESULT_BYTES:
            return Outcome.too_large(size)
        try:
            content = decode(result.read_bytes())
        except ValueError as error:
            return Outcome("fatal", error=f"RINGRIFT_WORK_RESULT_FILE {error}. Write it as UTF-8.")
        return Outcome.of_result(_json_or_text(content) if size else None)


def _read_end(file: Path, is_complete: bool) -> str:
    """The end of a progress file, which is empty if there is no such file."""
    try:
        with file.open("rb") as opened:
            start = opened.seek(max(0, os.fstat(opened.fileno()).st_size - _MAX_PROGRESS_FILE_BYTES))
            content = opened.read(_MAX_PROGRESS_FILE_BYTES)
        # The cut may be within a character.
        return decode(content.lstrip(_CONTINUATION_BYTES) if start else content, is_complete=is_complete)
    except OSError:
        return ""
    except ValueError as error:
        raise ValueError(f"The progress {error}. Write it as UTF-8.") from None


def _json_or_text(content: str) -> Any:
    try:
        return json.loads(content)
    except ValueError, RecursionError:
        return content.rstrip("\r\n")
