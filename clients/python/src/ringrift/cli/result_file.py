"""Reads the file that standard output appends to, so that a repeated `--collect` writes no result twice."""

import json
import logging
import os
import stat
import sys
from collections.abc import Iterator
from io import UnsupportedOperation
from pathlib import Path

from ..model import WorkItem, read

_LINE_START = b'{"work_id": '

log = logging.getLogger("ringrift")


def output_is_file() -> bool:
    try:
        return stat.S_ISREG(os.fstat(sys.stdout.fileno()).st_mode)
    except UnsupportedOperation:
        return False


def resume_output() -> Iterator[WorkItem]:
    """Yields the items in the file, without their configs and results, and leaves it ready for the next line."""
    if not output_is_file() or not os.fstat(sys.stdout.fileno()).st_size:
        return
    try:
        with _output_path().open("rb") as stream:
            for line in stream:
                if item := _item(line):
                    yield item
                if not line.endswith(b"\n"):
                    _end_last_line(line, stream.tell(), is_complete=item is not None)
                    return
    except OSError as error:
        log.warning("The output file cannot be read (%s), so results in it may be written again.", error.strerror)


def _output_path() -> Path:
    """The descriptor itself is open only for writing."""
    if sys.platform == "darwin":
        import fcntl

        return Path(os.fsdecode(fcntl.fcntl(sys.stdout, fcntl.F_GETPATH, bytes(1024)).rstrip(b"\0")))
    return Path(f"/proc/self/fd/{sys.stdout.fileno()}")


def _item(line: bytes) -> WorkItem | None:
    try:
        return read(WorkItem, {**json.loads(line), "config": None, "result": None, "progress": None, "history": ()})
    except ValueError, TypeError, RecursionError:
        return None


def _end_last_line(line: bytes, end: int, is_complete: bool) -> None:
    """A result that was cut off has not been released, so it comes again. Any other text stays."""
    if not is_complete and _LINE_START.startswith(line[: len(_LINE_START)]):
        os.ftruncate(sys.stdout.fileno(), end - len(line))
        os.lseek(sys.stdout.fileno(), 0, os.SEEK_END)
        log.warning("Removed an incomplete result from the end of the output file.")
    else:
        print(flush=True)
