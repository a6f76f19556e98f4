"""The work items that a command is about: ids, or a prefix and a type."""

from __future__ import annotations

import argparse
import logging
from collections.abc import Collection
from dataclasses import dataclass

from .commands import Arguments
from .inputs import read_text

log = logging.getLogger("ringrift")


def add_selection(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("id", nargs="*", help="- reads ids from standard input, one on each line")
    parser.add_argument("--prefix", help="the items whose ids begin with this, such as NAME- for a sweep")
    parser.add_argument("--type", help="the items of this type")


@dataclass(frozen=True)
class Selection:
    """Either `ids` is set, or a filter.

    :ivar single: the id, if exactly one was given as an argument
    """

    ids: list[str] | None
    single: str | None
    prefix: str | None
    work_type: str | None

    @staticmethod
    def of(parsed: Arguments) -> Selection:
        if "" in (parsed.prefix, parsed.type):
            raise ValueError("an empty --prefix or --type would match all work; is a variable unset?")
        if bool(parsed.id) == bool(parsed.prefix or parsed.type):
            raise ValueError("give either ids, or --prefix or --type")
        if parsed.id == ["-"]:
            if not (ids := list(dict.fromkeys(filter(None, read_text("-").splitlines())))):
                raise ValueError("standard input has no ids")
            return Selection(ids, None, None, None)
        single = parsed.id[0] if len(parsed.id) == 1 else None
        return Selection(list(dict.fromkeys(parsed.id)) or None, single, parsed.prefix, parsed.type)

    def warn_of_gaps(self, ids: Collection[str]) -> bool:
        """For when the agent cannot rule out that items were forgotten. Numbers without a gap do rule it out."""
        numbers = {work_id.removeprefix(self.prefix or "") for work_id in ids}
        if ids and any(numbers == set(map(str, range(first, first + len(ids)))) for first in (0, 1)):
            return False
        log.warning("Finished items with %s may have been forgotten. `work add --wait` loses no result.", self)
        return True

    def __str__(self) -> str:
        filters = {"prefix": self.prefix, "type": self.work_type}
        return " and ".join(f"the {name} {value!r}" for name, value in filters.items() if value)
