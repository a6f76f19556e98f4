"""Tells from a stack whether code is cleaning up. Python marks no running `finally`, so this reads the source."""

import ast
import linecache
import sys
import traceback
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from functools import lru_cache
from types import CodeType, FrameType


def stack_of(top: FrameType | None) -> list[FrameType]:
    """The outermost frame comes first."""
    return [frame for frame, _ in traceback.walk_stack(top)][::-1] if top else []


def is_last_clean_up(statements: Iterable[str]) -> bool:
    """A `finally` inside a loop may be followed by more work."""
    return next((kind for kind in statements if kind != "try"), None) == "finally"


def enclosing_statements(frames: Sequence[FrameType]) -> Iterator[str]:
    """Yields "loop", "try" and "finally" for what surrounds the present line, the outermost first.

    Only a `try` that has a `finally` counts.
    """
    for code, line in position(frames):
        if code.co_name == "__exit__":
            yield "finally"
        yield from (
            kind for first, last, kind in _spans(code.co_filename) if code.co_firstlineno < first <= line <= last
        )


def position(frames: Sequence[FrameType]) -> list[tuple[CodeType, int]]:
    """The code and line of each frame. The standard library and this package are left out."""
    return [
        (frame.f_code, frame.f_lineno or 0)
        for frame in frames
        if (package := str(frame.f_globals.get("__name__")).partition(".")[0]) != "ringrift"
        and package not in sys.stdlib_module_names
    ]


@lru_cache(maxsize=64)
def _spans(file: str) -> list[tuple[int, int, str]]:
    spans = []
    with suppress(SyntaxError, ValueError, RecursionError):
        for node in ast.walk(ast.parse("".join(linecache.getlines(file)))):
            if isinstance(node, (ast.For, ast.AsyncFor, ast.While)):
                spans.append((node.lineno, node.end_lineno or 0, "loop"))
            elif isinstance(node, ast.stmt) and (body := getattr(node, "finalbody", None)):
                spans += (node.lineno, body[0].lineno - 1, "try"), (body[0].lineno, node.end_lineno or 0, "finally")
    return spans
