"""Finds out what is missing from the items that were read, so that a part never looks like the whole."""

import asyncio
import itertools
import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence

from ..errors import NotFound
from ..model import ENDED, SweepRecord, WorkItem
from ..transport import Request, segment
from .feed import READS_AT_ONCE
from .filters import WorkFilter
from .records import how_to_make_room

_RANGES_SHOWN = 12
_NUMBERED = re.compile(r"(.*-)(0|[1-9][0-9]{0,14})", re.DOTALL)


class GapFinder:
    """Is told each ended item that the caller has read, and then names the rest.

    :param has_results: the caller has those items' results, so it does not matter if they are forgotten later
    :param needed: the statuses of which a forgotten item counts as missing
    """

    def __init__(
        self, request: Request, chosen: WorkFilter, *, has_results: bool, needed: Collection[str] = ENDED
    ) -> None:
        self._request = request
        self._chosen = chosen
        self._has_results = has_results
        self._needed = needed
        self._numbers: defaultdict[str, set[int]] = defaultdict(set)
        self._loose: set[str] = set()

    def add(self, item: WorkItem) -> None:
        if item.sweep is None or item.number is None:
            self._loose.add(item.work_id)
        else:
            self._numbers[item.sweep].add(item.number)

    async def find(self, records: Sequence[SweepRecord]) -> list[str]:
        """One sentence for each kind of gap. The records have to be older than the last read of the items."""
        gaps: list[str] = []
        for record in records:
            if self._chosen.covers(record):
                gaps += (f"The sweep {record.name!r} {gap}" for gap in await self._of_sweep(record))
            elif self._lost(record) or not record.submission_complete:
                gaps.append(f"The sweep {record.name!r} lacks items, which may have {self._chosen}. Try --sweep.")
        if self._chosen.prefix and "completed" in self._needed:
            gaps += await self._without_record()
        return gaps

    def _lost(self, record: SweepRecord) -> int:
        return record.deleted + sum(record.forgotten.get(status, 0) for status in self._needed)

    async def _of_sweep(self, record: SweepRecord) -> list[str]:
        read, whole = self._numbers[record.name], WorkFilter(sweep=record.name)
        gaps = [] if record.submission_complete else [_never_submitted(record)]
        if len(read) >= record.submitted and (self._has_results or not self._lost(record)):
            return gaps
        kept = {item.number or 0 async for item in whole.items(self._request, brief="true")}
        if unfinished := kept - read:
            gap = f"has {_items(len(unfinished))} not finished: {_as_ranges(_runs(unfinished))}."
            if record.behind:
                gap += f" It waits for room. {how_to_make_room(record.name)}"
            gaps.append(gap)
        known = {
            number for number in (kept | read if self._has_results else kept) if number <= (record.highest_number or 0)
        }
        unneeded = record.submitted - record.kept - self._lost(record)
        if (lost := record.submitted - len(known) - unneeded) > 0:
            gaps.append(_lost_items(record, lost, None if unneeded else known))
        return gaps

    async def _without_record(self) -> list[str]:
        """Items that were added outside a sweep have no record, but the agent remembers the ids that it has forgotten."""
        by_stem: defaultdict[str, list[int]] = defaultdict(list)
        for found in filter(None, map(_NUMBERED.fullmatch, self._loose)):
            by_stem[found[1]].append(int(found[2]))
        holes = [
            (stem, hole)
            for stem, numbers in sorted(by_stem.items())
            if stem.startswith(self._chosen.prefix or "")
            for hole in _holes(numbers, min(1, *numbers), max(numbers))
        ][:READS_AT_ONCE]
        forgotten = await asyncio.gather(*(self._is_forgotten(f"{stem}{hole[-1]}") for stem, hole in holes))
        ids = [f"{stem}{hole[-1]}" for stem, hole in itertools.compress(holes, forgotten)]
        return [f"Finished items with {self._chosen} were forgotten, among them {', '.join(ids)}."] if ids else []

    async def _is_forgotten(self, work_id: str) -> bool:
        try:
            await self._request("GET", f"/work/{segment(work_id)}")
        except NotFound as missing:
            return missing.details.get("reason") == "forgotten"
        return False


def _never_submitted(record: SweepRecord) -> str:
    after = "" if record.highest_number is None else f" after number {record.highest_number}"
    way_out = "To add them, repeat the submission with the same name."
    if record.size is None:
        return (
            f"may lack items{after}: its source was not read to the end, or its size was not sent. {way_out} "
            f'If it was submitted over HTTP and is whole, repeat its last request with "size": {record.submitted}.'
        )
    return f"lacks {record.size - record.submitted:,} of {_items(record.size)}, never submitted{after}. {way_out}"


def _lost_items(record: SweepRecord, count: int, known: Collection[int] | None) -> str:
    how = "forgotten" if not record.deleted else "forgotten or deleted" if any(record.forgotten.values()) else "deleted"
    first, last = record.lowest_number or 0, record.highest_number or 0
    # If the sweep's numbers have steps, a missing number may never have been in it.
    numbers = (
        f": {_as_ranges(_holes(known, first, last))}" if known is not None and last - first < record.submitted else ""
    )
    way_out = "To run them again and keep their results, repeat `work add` with --wait or --hold."
    return f"lacks {count:,} of {_items(record.size or record.submitted)}, {how}{numbers}. {way_out}"


def _items(count: int) -> str:
    return f"{count:,} item{'s' * (count != 1)}"


def _holes(numbers: Iterable[int], first: int, last: int) -> list[range]:
    """The ranges from first to last that have none of the numbers."""
    bounds = [first - 1, *sorted(numbers), last + 1]
    return [range(low + 1, high) for low, high in itertools.pairwise(bounds) if high - low > 1]


def _runs(numbers: Collection[int]) -> list[range]:
    holes = _holes(numbers, min(numbers), max(numbers))
    starts, stops = [min(numbers), *(hole.stop for hole in holes)], [*(hole.start for hole in holes), max(numbers) + 1]
    return list(map(range, starts, stops, strict=True))


def _as_ranges(ranges: Sequence[range]) -> str:
    """In the notation of `--array`."""
    shown = (f"{one[0]}-{one[-1]}" if len(one) > 1 else str(one[0]) for one in ranges[:_RANGES_SHOWN])
    return ",".join(shown) + ",..." * (len(ranges) > _RANGES_SHOWN)
