"""Reads the ended items of a sweep, prefix or type, and raises an error afterwards if any are missing."""

from __future__ import annotations

from collections.abc import AsyncGenerator, Sequence
from contextlib import aclosing

from ..errors import NotFound, ResultsMissing
from ..model import ENDED, WorkItem
from ..names import check_type
from ..transport import Request, warn_once
from .filters import WorkFilter
from .following import FilterFollower
from .gaps import GapFinder
from .in_order import by_number, read_in_order, waits_for_reader
from .progress import ProgressLine
from .reading import release_read


async def kept_results(
    request: Request, chosen: WorkFilter, status: str | None = None
) -> AsyncGenerator[list[WorkItem], None]:
    """Yields what has ended by now, in the order of the numbers.

    If the rest waits until these are read, it follows the rest too. Otherwise it releases default holds only when
    everything has ended, so that a look at unfinished work loses nothing.
    """
    records = await chosen.check(request)
    # Gaps in a sweep can only be told from all its items.
    items = [item async for item in chosen.items(request, status=None if records else status)]
    needed = [one for one in ENDED if status in (None, one)]
    finder = GapFinder(request, chosen, has_results=True, needed=needed)
    if status is None and waits_for_reader(items, records):
        warn_once(f"The work with {chosen} waits for its results to be read, so they are read to its end.")
        async with aclosing(read_in_order(request, chosen, items)) as batches:
            async for ended in batches:
                yield ended
                for item in ended:
                    finder.add(item)
        await _conclude(request, chosen, await finder.find(await chosen.records(request, None)), is_empty=False)
        return
    ended = sorted((item for item in items if item.is_over), key=by_number)
    yield (wanted := [item for item in ended if status in (None, item.status)])
    if len(ended) == len(items):
        await release_read(request, wanted)
    for item in ended:
        finder.add(item)
    gaps = await finder.find(records)
    covered = {record.name for record in records if chosen.covers(record)}
    if unfinished := sum(not item.is_over and item.sweep not in covered for item in items):
        gaps.append(f"{unfinished:,} items have not ended yet, and are left out.")
    await _conclude(request, chosen, gaps, is_empty=not items and not status)


async def collected_results(
    request: Request, chosen: WorkFilter, progress: ProgressLine, stored: Sequence[WorkItem] = ()
) -> AsyncGenerator[list[WorkItem], None]:
    """Yields items as they end, until all have. Asking for more releases the holds of those before.

    :param stored: the items that the caller has from an earlier run. They do not count as missing
    """
    follower = FilterFollower(request, chosen, progress, brief=False, collects=True)
    finder = GapFinder(request, chosen, has_results=True)
    for item in stored:
        finder.add(item)
    async with aclosing(follower.run()) as batches:
        async for ended in batches:
            yield ended
            for item in ended:
                finder.add(item)
    await _conclude(request, chosen, await finder.find(follower.records), is_empty=not progress.done and not stored)


async def _conclude(request: Request, chosen: WorkFilter, gaps: Sequence[str], is_empty: bool) -> None:
    if gaps:
        raise ResultsMissing("\n".join(gaps))
    if is_empty:
        await check_type(request, chosen.work_type)
        raise NotFound(f"No work item has {chosen}.", status=404)
