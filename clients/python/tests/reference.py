"""Generates docs/reference/python.md from signatures and docstrings. As a script, it writes the page."""

import dataclasses
import inspect
import re
from annotationlib import Format, get_annotations
from collections.abc import Iterator
from pathlib import Path
from types import ModuleType
from typing import Any

import ringrift
import ringrift.testing

PAGE = Path(__file__).resolve().parents[3] / "docs/reference/python.md"

_FIRST = ["Client", "WorkQueue", "new_work", "Keys", "Lock", "Work", "WorkItem"]
_FIELD = re.compile(r"^:(param|ivar|raises|return) ?(\w*): (.*(?:\n +.*)*)", re.MULTILINE)
_INTRODUCTION = """# Python reference

`make docs` generates this page from the docstrings. The guides are [workers](../use/workers.md) and [sweeps](../use/sweeps.md).

`Seconds` is a number of seconds or a `timedelta`. `WorkId` is an id or a `WorkItem`. `WorkStatus` is one of an item's six statuses."""


def exported(module: ModuleType) -> dict[str, Any]:
    """The classes and functions of a module, those that most users need first."""
    names = getattr(module, "__all__", None) or [
        name for name, value in vars(module).items() if getattr(value, "__module__", "") == module.__name__
    ]
    rank = {name: index for index, name in enumerate(_FIRST)}
    ordered = sorted(names, key=lambda name: (rank.get(name, len(rank) + name.startswith("Async")), name))
    values = {name: getattr(module, name) for name in ordered if not name.startswith("_")}
    return {name: value for name, value in values.items() if inspect.isclass(value) or inspect.isfunction(value)}


def members(kind: type) -> dict[str, Any]:
    """Public methods and properties."""
    return {
        name: member
        for base in reversed(kind.__mro__)
        if base.__module__.startswith("ringrift")
        for name, member in vars(base).items()
        if not name.startswith("_") and (inspect.isfunction(member) or isinstance(member, property))
    }


def page() -> str:
    names = exported(ringrift)
    errors = {name: kind for name, kind in names.items() if inspect.isclass(kind) and issubclass(kind, BaseException)}
    parts = [_INTRODUCTION]
    for name, value in names.items():
        if name not in errors:
            parts += _section(name, value)
    for name, value in exported(ringrift.testing).items():
        parts += _section(f"testing.{name}", value)
    parts.append("## Exceptions")
    rows = [f"| `{name}` | `{kind.__base__.__name__}` | {_one_line(kind)} |" for name, kind in errors.items()]
    parts.append("\n".join(["| exception | is a | meaning |", "|---|---|---|", *rows]))
    return "\n\n".join(filter(None, parts)) + "\n"


def _section(name: str, value: Any) -> Iterator[str]:
    yield f"## {name}"
    if inspect.isfunction(value):
        yield from (_signature(name, value), *_text(value))
        return
    yield from _text(value)
    if dataclasses.is_dataclass(value):
        types = get_annotations(value, format=Format.STRING)
        yield (
            "Fields: " + ", ".join(f"`{field.name}: {types[field.name]}`" for field in dataclasses.fields(value)) + "."
        )
    elif value.__init__.__doc__ and inspect.isfunction(value.__init__):
        yield from (_signature(name, value.__init__), *_text(value.__init__))
    for attribute, member in members(value).items():
        yield f"### {name}.{attribute}"
        if inspect.isfunction(member):
            yield _signature(attribute, member)
        yield from _text(member)


def _signature(name: str, function: Any) -> str:
    """Annotations are shown as they are written, so the page is the same with every version of Python."""
    signature = inspect.signature(function, annotation_format=Format.STRING)
    parameters: list[str] = []
    for one in signature.parameters.values():
        stars = {one.VAR_POSITIONAL: "*", one.VAR_KEYWORD: "**"}.get(one.kind, "")
        if one.kind is one.KEYWORD_ONLY and not any(earlier.startswith("*") for earlier in parameters):
            parameters.append("*")
        annotation = "" if stars or one.annotation is one.empty else f": {one.annotation}"
        if one.name != "self":
            parameters.append(
                stars + one.name + annotation + ("" if one.default is one.empty else f" = {one.default!r}")
            )
    returned = (
        str(signature.return_annotation).replace(", None, None]", "]").replace(", None]", "]").removeprefix("builtins.")
    )
    start = ("async " if inspect.iscoroutinefunction(function) else "") + name
    end = "" if returned == "None" else f" -> {returned}"
    line = f"{start}({', '.join(parameters)}){end}"
    if len(line) > 100:
        line = "\n".join([f"{start}(", *(f"    {one}," for one in parameters), f"){end}"])
    return f"```python\n{line}\n```"


def _text(value: Any) -> Iterator[str]:
    docstring = inspect.getdoc(value) or ""
    for paragraph in _FIELD.sub("", docstring).strip().split("\n\n"):
        yield paragraph if paragraph.startswith("    ") else " ".join(paragraph.split())
    labels = {"raises": "Raises `{}`", "return": "Returns"}
    yield "\n".join(
        f"- {labels.get(kind, '`{}`').format(name)}: {' '.join(text.split())}"
        for kind, name, text in _FIELD.findall(docstring)
    )


def _one_line(kind: type) -> str:
    return " ".join(filter(None, _text(kind))).replace("\n- ", "; ").replace(" - `", " `")


if __name__ == "__main__":
    PAGE.write_text(page())
