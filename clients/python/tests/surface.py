"""Lists what users of the package and of the command `ringrift` can call. As a script, it prints the list."""

from __future__ import annotations

import argparse
import dataclasses
import inspect
import re
import sys
from collections.abc import Callable, Iterator
from typing import Any

import ringrift
from ringrift import cli

_PROTOCOLS = {"__enter__", "__exit__", "__aenter__", "__aexit__"}
_INTERNAL = {"transport"}
_ATTRIBUTE = re.compile(r"\bself\.([a-z]\w*)(?:: [^=\n]+)? = (?:(\w+)\()?")


def surface() -> set[str]:
    """One line for each promise, so that additions leave all lines as they are."""
    lines = {f"ringrift exits with {status}" for status in re.findall(r"(?m)^  (\d+) ", cli.STATUSES)}
    lines.update(f"ringrift reads {name}" for name in re.findall(r"RINGRIFT_\w+", cli.STATUSES))
    lines.update(_command("ringrift", cli._parser()))
    for name in ringrift.__all__:
        value = getattr(ringrift, name)
        lines.add(name)
        if inspect.isclass(value):
            lines.update(f"{name} is a {base.__name__}" for base in value.__mro__[1:] if base is not object)
            lines.update(_members(name, value))
            # Users get a Work or a Handle from the library and never make one.
            if inspect.isfunction(value.__init__) and value.__name__ not in ("Work", "Handle"):
                lines.update(_function(name, value.__init__))
        elif inspect.isfunction(value):
            lines.update(_function(name, value))
    return lines


def _members(path: str, kind: type, outer: tuple[type, ...] = ()) -> Iterator[str]:
    """A class is also named by each way to it, such as `Client.kv`."""

    def follow(to: str, module: str, annotation: object) -> Iterator[str]:
        for found in _classes(module, annotation):
            if found not in (kind, *outer):
                yield from _members(to, found, (kind, *outer))

    if dataclasses.is_dataclass(kind):
        yield from (f"{path}.{field.name}" for field in dataclasses.fields(kind))
    for base in filter(_is_ours, kind.__mro__):
        for name, made_by in _ATTRIBUTE.findall(inspect.getsource(base)):
            if name not in _INTERNAL:
                yield f"{path}.{name}"
                yield from follow(f"{path}.{name}", base.__module__, made_by)
        for name, member in vars(base).items():
            if name.startswith("_") and name not in _PROTOCOLS:
                continue
            yield f"{path}.{name}"
            if isinstance(member, property) and member.fget:
                yield from follow(f"{path}.{name}", base.__module__, member.fget.__annotations__.get("return"))
            elif inspect.isfunction(member) and name not in _PROTOCOLS:
                yield from _function(f"{path}.{name}", member)
                yield from follow(f"{path}.{name}()", base.__module__, member.__annotations__.get("return"))


def _is_ours(value: object) -> bool:
    return inspect.isclass(value) and value.__module__.startswith("ringrift")


def _classes(module: str, annotation: object) -> list[type]:
    known = vars(sys.modules[module])
    return [known[word] for word in re.findall(r"\w+", str(annotation)) if _is_ours(known.get(word))]


def _function(path: str, function: Callable[..., Any]) -> Iterator[str]:
    parameters = [one for one in inspect.signature(function).parameters.values() if one.name != "self"]
    named = [one for one in parameters if one.kind not in (one.VAR_POSITIONAL, one.VAR_KEYWORD)]
    awaited = "awaited" if inspect.iscoroutinefunction(function) else "called"
    yield f"{path} is {awaited} with ({', '.join(one.name for one in named if one.default is one.empty)})"
    for position, one in enumerate(named, 1):
        yield f"{path} takes {one.name}"
        if one.kind is not one.KEYWORD_ONLY:
            yield f"{path} takes {one.name} at position {position}"
        if isinstance(one.default, (int, float, str)):
            yield f"{path} takes {one.name}, by default {one.default!r}"
    for one in parameters:
        if one.kind is one.VAR_KEYWORD:
            for options in _classes(function.__module__, one.annotation):
                yield from (f"{path} takes {name}" for name in options.__annotations__)


def _command(path: str, parser: argparse.ArgumentParser) -> Iterator[str]:
    arguments = [action for action in parser._actions if not isinstance(action, argparse._SubParsersAction)]
    needed = [action for action in arguments if action.required and action.nargs not in ("?", "*")]
    most = max(len(needed), sum(not action.option_strings for action in arguments))
    yield from (f"{path} runs with {count} arguments" for count in range(len(needed), most + 1))
    for position, _ in enumerate((action for action in arguments if not action.option_strings), 1):
        yield f"{path} takes argument {position}"
    for action in arguments:
        for option in action.option_strings:
            yield f"{path} takes {option}{'' if action.nargs == 0 else ' VALUE'}"
            yield from (f"{path} takes {option} {choice}" for choice in action.choices or ())
            if action.default not in (None, argparse.SUPPRESS):
                yield f"{path} takes {option}, by default {action.default!r}"
    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            for name, below in action.choices.items():
                yield from _command(f"{path} {name}", below)


if __name__ == "__main__":
    print("\n".join(sorted(surface())))
