"""What `map` and `as_completed` of both clients share."""

from __future__ import annotations

import dataclasses
import itertools
from collections.abc import AsyncIterable, AsyncIterator, Callable, Iterable, Iterator, Mapping, Sized
from typing import Any

from ..errors import WorkFailed
from ..model import WorkItem
from ..transport import Request
from ..values import describe
from .progress import ProgressLine
from .submitter import Document
from .window import Window, new_name

Configs = Iterable[Any] | AsyncIterable[Any]

# An id has at most 128 characters, and ends in a hyphen and a number.
_LONGEST_NAME = 112


@dataclasses.dataclass
class Sweep:
    """The checked arguments of one call.

    :ivar make: makes the item for a config and an id
    """

    work_type: str
    configs: Configs
    make: Callable[[Any, str], Document]
    name: str | None
    size: int
    progress: bool | None

    def __post_init__(self) -> None:
        if isinstance(self.configs, (str, bytes, Mapping)) or not isinstance(self.configs, (Iterable, AsyncIterable)):
            raise TypeError(f"configs={describe(self.configs, 60)}: allowed is a list or an iterator of configs")
        if not isinstance(self.size, int) or self.size < 1:
            raise ValueError(f"window={self.size!r}: allowed is a whole number from 1 on")
        if self.name is not None and not (isinstance(self.name, str) and 0 < len(self.name) <= _LONGEST_NAME):
            raise ValueError(f"name={self.name!r}: allowed is a text of 1 to {_LONGEST_NAME} characters, or None")
        self.make(None, "-")  # A wrong option is reported by the call, and not by the first step of the loop.
        self._prefix = self.name or new_name(self.work_type)
        self._numbers = itertools.count(1)

    def window(self, request: Request, *, ordered: bool) -> Window:
        line = ProgressLine(self._prefix, len(self.configs) if isinstance(self.configs, Sized) else None, self.progress)
        return Window(request, self._prefix, self.size, line, ordered=ordered, resumable=self.name is not None)

    def items(self) -> Iterator[Document]:
        if not isinstance(self.configs, Iterable):
            raise TypeError("configs: an asynchronous iterator needs AsyncClient")
        return map(self._item, self.configs)

    def any_items(self) -> Iterator[Document] | AsyncIterator[Document]:
        if isinstance(self.configs, AsyncIterable):
            return (self._item(config) async for config in self.configs)
        return self.items()

    def _item(self, config: Any) -> Document:
        number = next(self._numbers)
        try:
            item = self.make(config, f"{self._prefix}-{number}")
        except ValueError as error:
            raise ValueError(f"item {number}: {error}") from None
        if not isinstance(item.get("config", {}), dict):
            raise ValueError(
                f"item {number}: the config is {describe(config, 60)}; allowed is a dict, such as {{'x': 1}}"
            )
        return item


def result_of(item: WorkItem, return_exceptions: bool) -> Any:
    if item.status == "completed":
        return item.result
    if return_exceptions:
        return WorkFailed(item)
    raise WorkFailed(item)
