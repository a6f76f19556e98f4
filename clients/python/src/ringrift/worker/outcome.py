"""How an attempt ended, as plain data. It holds no frame or object of the user's, so their memory can be freed."""

from __future__ import annotations

import asyncio
import math
import traceback
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, Literal

from ..errors import GiveUp, Interrupted, Retry
from ..values import cut, describe, encode, plain
from .stacks import is_ours

MAX_RESULT_BYTES = 1_000_000
MAX_ERROR_CHARACTERS = 8_000
_MAX_PAUSE_SECONDS = 3600


@dataclass(frozen=True)
class Outcome:
    """
    :ivar kind: `failed` is tried again, `fatal` is not, and `interrupted` was stopped from outside
    :ivar error: its first line is a summary
    :ivar pause: seconds before the next attempt; None leaves that to the work item
    """

    kind: Literal["completed", "failed", "fatal", "interrupted"]
    result: Any = None
    error: str = ""
    pause: int | None = None

    @staticmethod
    def of_result(value: Any) -> Outcome:
        try:
            result = plain(value)
        except ValueError as error:
            was = describe(value, MAX_ERROR_CHARACTERS)
            return Outcome("fatal", error=f"The result is not JSON: {cut(str(error), 1000)}. It was: {was}")
        if (size := len(encode(result))) > MAX_RESULT_BYTES:
            return Outcome.too_large(size)
        return Outcome("completed", result)

    @staticmethod
    def too_large(size: int) -> Outcome:
        return Outcome(
            "fatal",
            error=f"The result has {size} bytes of JSON and may have {MAX_RESULT_BYTES}: "
            "store it elsewhere and return its location.",
        )

    @staticmethod
    def of_error(error: BaseException, stopping: bool) -> Outcome:
        """:param stopping: the worker is shutting down, so an exit with status 0 does not show that the work is done"""
        if isinstance(error, SystemExit) and error.code in (None, 0):
            return INTERRUPTED if stopping else Outcome("completed")
        if isinstance(error, Retry):
            return Outcome("failed", error=_message(error) or "it raised Retry", pause=_pause(error.after))
        if isinstance(error, GiveUp):
            return Outcome("fatal", error=_message(error) or "it raised GiveUp")
        interrupted = isinstance(error, (Interrupted, asyncio.CancelledError))
        return Outcome("interrupted" if interrupted else "failed", error=_with_traceback(error))


INTERRUPTED = Outcome("interrupted", error="it was interrupted")


def _pause(after: object) -> int | None:
    if isinstance(after, timedelta):
        after = after.total_seconds()
    try:
        return math.ceil(min(max(float(after), 0), _MAX_PAUSE_SECONDS))  # type: ignore[arg-type]
    except (TypeError, ValueError, OverflowError):
        return None


def _message(error: BaseException) -> str:
    try:
        text = str(error)
    except Exception:  # noqa: BLE001 (a user's __str__ may raise anything)
        text = describe(error.args)
    return _printable(text)


def _with_traceback(error: BaseException) -> str:
    """Puts the error first, for tables, and then its traceback without this package's frames."""
    summary = f"{type(error).__name__}: {_message(error)}"
    if isinstance(error, ValueError) and "only works in main thread" in summary:
        summary += " (a function runs in a main thread with @client.worker(TYPE, isolate=True))"
    trace = error.__traceback__
    while trace is not None and is_ours(trace.tb_frame):
        trace = trace.tb_next
    try:
        parts = traceback.format_exception(type(error), error, trace)
    except Exception:  # noqa: BLE001 (a user's exception may raise anything when it is inspected)
        parts = traceback.format_tb(trace)
    # Each part is cut by itself first, so that a huge message does not push out the frames.
    return summary + "\n" + _printable("".join(cut(part, MAX_ERROR_CHARACTERS // 4) for part in parts).rstrip())


def _printable(text: str) -> str:
    """Cuts a text to size, and escapes the lone surrogates that undecodable file names leave in it."""
    return cut(text, MAX_ERROR_CHARACTERS).encode(errors="backslashreplace").decode()
