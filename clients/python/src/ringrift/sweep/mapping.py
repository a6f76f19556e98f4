"""What `map` and `as_completed` of both clients share."""

import dataclasses
import itertools
import logging
import weakref
from collections.abc import (
    AsyncGenerator,
    AsyncIterable,
    AsyncIterator,
    Callable,
    Iterable,
    Iterator,
    Mapping,
    Sequence,
    Sized,
)
from contextlib import aclosing, suppress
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


log = logging.getLogger("ringrift")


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
            raise TypeError(f"configs={describe(self.configs, 60)}: expected a list or an iterator of configs")
        if not isinstance(self.size, int) or self.size < 1:
            raise ValueError(f"window={self.size!r}: expected an integer of at least 1")
        if self.name is not None and not (isinstance(self.name, str) and 0 < len(self.name) <= _LONGEST_NAME):
            raise ValueError(f"name={self.name!r}: expected a string of 1 to {_LONGEST_NAME} characters, or None")
        self.make(None, "-")  # A wrong option is reported by the call, and not by the first step of the loop.
        self._prefix = self.name or new_name(self.work_type)
        self._numbers = itertools.count(1)
        self._is_used = False

    def watched[T](self, results: T) -> T:
        """Warns if the caller drops this generator unused, because then nothing has run."""
        weakref.finalize(results, self._warn_if_unused)
        return results

    def window(self, request: Request, *, ordered: bool) -> Window:
        self._is_used = True
        total = None
        with suppress(TypeError):  # A wrapper such as tqdm has a length only if its source has one.
            total = len(self.configs) if isinstance(self.configs, Sized) else None
        ahead = map(self._item, itertools.count(1), self.configs) if isinstance(self.configs, Sequence) else None
        line = ProgressLine(self._prefix, total, self.progress)
        return Window(
            request, self._prefix, self.size, line, ordered=ordered, resumable=self.name is not None, ahead=ahead
        )

    def items(self) -> Iterator[Document]:
        if not isinstance(self.configs, Iterable):
            raise TypeError("configs: an asynchronous iterator needs AsyncClient")
        return map(self._item, self._numbers, self.configs, strict=False)

    async def run(self, request: Request, *, ordered: bool) -> AsyncGenerator[WorkItem]:
        async with aclosing(self.window(request, ordered=ordered).run(self._any_items())) as ended:
            async for item in ended:
                yield item

    def _any_items(self) -> Iterator[Document] | AsyncIterator[Document]:
        if isinstance(self.configs, AsyncIterable):
            return (self._item(next(self._numbers), config) async for config in self.configs)
        return self.items()

    def _warn_if_unused(self) -> None:
        if not self._is_used:
            log.warning(
                "No item of the type %r was submitted: map and as_completed run only while you iterate. "
                "Use a loop or list(...), or submit_many if you need no results.",
                self.work_type,
            )

    def _item(self, number: int, config: Any) -> Document:
        try:
            item = self.make(config, f"{self._prefix}-{number}")
        except ValueError as error:
            raise ValueError(f"item {number}: {error}") from None
        if not isinstance(item.get("config", {}), dict):
            raise ValueError(
                f"item {number}: the config is {describe(config, 60)}; expected a dict, such as {{'x': 1}}"
            )
        return item


def result_or_failure(item: WorkItem) -> Any:
    return item.result if item.status == "completed" else WorkFailed(item)


def result_of(item: WorkItem) -> Any:
    return item.result
