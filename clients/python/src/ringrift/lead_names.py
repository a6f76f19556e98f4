"""The default names of leaders. All processes of one program derive the same ones, so only one of them leads."""

import hashlib
import inspect
import os
import sys
from annotationlib import Format
from collections.abc import Callable, Container, Sequence
from contextlib import suppress
from enum import Enum
from functools import partial
from itertools import count
from operator import attrgetter
from pathlib import Path, PurePath
from types import CodeType, FunctionType, MethodType, SimpleNamespace
from typing import Any

# Descriptions by id. Each object is kept too, so that its id is not reused.
_Seen = dict[int, tuple[object, str]]

_in_use: dict[str, DefaultName] = {}


class DefaultName:
    """The name of a function that was given none.

    Functions that look the same get numbers in the order of their start, so that one process can run them all.
    `close` frees the number.
    """

    def __init__(self, function: Callable[..., Any]) -> None:
        program = [os.path.realpath(script) for script in sys.argv[:1]] + sys.argv[1:]
        stem = digest(program, _describe(function, {}))
        names = (f"{stem}-{number}" for number in count())
        self.text = next(name for name in names if _in_use.setdefault(name, self) is self)

    def close(self) -> None:
        if _in_use.get(self.text) is self:
            _in_use.pop(self.text, None)


def name_of_command(command: Sequence[str]) -> str:
    return digest(str(Path.cwd()), list(command))


def digest(*parts: object) -> str:
    return hashlib.sha256(ascii(parts).encode()).hexdigest()[:32]


def _describe(value: object, seen: _Seen) -> object:
    """Describes what is the same in each process: code and constants, but of any other object only its class."""
    if value is None or isinstance(value, (str, bytes, int, float, range, PurePath, Enum)):
        return value
    if id(value) not in seen:
        seen[id(value)] = value, ""  # It may contain itself.
        seen[id(value)] = value, digest(_parts(value, partial(_describe, seen=seen)))
    return seen[id(value)][1]


def _parts(value: object, describe: Callable[[object], object]) -> object:
    if isinstance(value, (tuple, list)):
        return [describe(entry) for entry in value]
    if isinstance(value, (set, frozenset, dict)):
        entries = list(value.items() if isinstance(value, dict) else value)
        return sorted(ascii(describe(entry)) for entry in entries)
    if isinstance(value, partial):
        return describe(value.func), describe(value.args), describe(value.keywords)
    if isinstance(value, MethodType):
        return describe(value.__func__), describe(value.__self__)
    if isinstance(value, CodeType):
        # The file stands for the module, whose name is __main__ in a parent and __mp_main__ in a spawned child.
        place = os.path.realpath(value.co_filename), value.co_firstlineno, value.co_name
        return place, value.co_code, value.co_names, describe(value.co_consts)
    if isinstance(value, FunctionType):
        parts = value.__code__, value.__defaults__, value.__kwdefaults__, _captured(value)
        return [describe(part) for part in parts]
    kind = value if isinstance(value, type) else type(value)
    return kind.__qualname__, describe(inspect.getattr_static(kind, "__call__", None) if callable(value) else None)


def _captured(function: FunctionType) -> list[object]:
    """The functions and arguments in a closure. Its other variables may differ between processes, as a pid does."""
    parameters, values = _enclosing_parameters(function), []
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or (), strict=True):
        with suppress(ValueError):  # The variable has no value yet.
            if name in parameters or callable(cell.cell_contents):
                values.append(cell.cell_contents)
    return values


def _enclosing_parameters(function: FunctionType) -> Container[str]:
    find = attrgetter(function.__qualname__.rpartition(".<locals>.")[0])
    try:
        return inspect.signature(
            find(SimpleNamespace(**function.__globals__)), annotation_format=Format.STRING
        ).parameters
    except AttributeError, TypeError, ValueError:  # There is no such function, or it is nested too.
        return ()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_in_use.clear)
