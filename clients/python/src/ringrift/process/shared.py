"""Decides what a program shares: whatever a global variable leads to."""

import asyncio
import gc
import sys
from collections.abc import Iterable
from types import CoroutineType, ModuleType, TracebackType
from typing import Any

_DEPTH = 10
_MAX_ENTRIES = 10_000
# These packages, like the standard library, keep lists of all calls or processes, which says nothing about sharing.
_BOOKKEEPERS = ("ringrift", "anyio")
# These lead to the local variables of calls.
_OPAQUE = (ModuleType, CoroutineType, TracebackType, asyncio.AbstractEventLoop, asyncio.Handle)


def shared_among(objects: Iterable[object]) -> set[int]:
    """The ids of those objects that the globals of the program or its libraries refer to. No code of theirs runs."""
    if not (wanted := {id(one): one for one in objects if one is not None}):
        return set()
    seen: set[int] = {id(sys.modules)}
    level: list[Any] = []
    for name, module in sys.modules.copy().items():
        if issubclass(type(module), ModuleType):
            seen.add(id(names := object.__getattribute__(module, "__dict__")))
            if (package := name.partition(".")[0]) not in sys.stdlib_module_names and package not in _BOOKKEEPERS:
                level.append(names)
    for _ in range(_DEPTH):
        parts = list(filter(gc.is_tracked, gc.get_referents(*level)))
        by_id = dict(zip(map(id, parts), parts, strict=True))
        level = [by_id[key] for key in by_id.keys() - seen]
        seen.update(by_id)
        if wanted.keys() <= seen:
            break
        level = _to_follow(level)
    return wanted.keys() & seen


def _to_follow(level: list[Any]) -> list[Any]:
    by_kind: dict[int, list[Any]] = {}
    for one in level:
        by_kind.setdefault(id(type(one)), []).append(one)
    followed: list[Any] = []
    for group in by_kind.values():
        if (kind := type(group[0])) in (dict, list, set, tuple):
            followed += (one for one in group if len(one) <= _MAX_ENTRIES)
        elif issubclass(kind, asyncio.Future):
            followed += filter(asyncio.Future.done, group)
        elif not issubclass(kind, _OPAQUE) and str(vars(kind).get("__module__")).partition(".")[0] != "ringrift":
            followed += group
    return followed
