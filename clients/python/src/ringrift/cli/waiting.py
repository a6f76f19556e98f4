"""`ringrift work wait`."""

from __future__ import annotations

import asyncio
import logging
import shlex
import time
from collections import Counter
from contextlib import suppress
from typing import Any

from ..aio import AsyncClient
from ..errors import NotFound
from ..model import WorkItem
from ..sweep.feed import Feed, follow
from ..sweep.progress import ProgressLine
from ..terminal import escaped, shortened
from .commands import REFUSED, Arguments, add_command, print_answer, print_line
from .items import item_fields
from .selection import Selection, add_selection
from .tables import as_json

# What a shell reports for a program that SIGPIPE has ended.
CUT_SHORT = 141
_COUNT_SECONDS = 1
_PAUSE_SECONDS = 0.02
_FAILURES_SHOWN = 20

log = logging.getLogger("ringrift")


def add_to(actions: Any) -> None:
    wait = add_command(actions, "wait", "waits until items have ended; status 1 unless all are completed", _wait)
    wait.epilog = "With --json and several items, each is printed in one line when it ends, with its config and result."
    add_selection(wait)
    wait.add_argument("--seconds", type=float, help="at most; by default without limit")
    wait.set_defaults(status_if_cut_short=CUT_SHORT)


class Outcomes:
    """Prints items as they end, and decides the exit status.

    :ivar statuses: by id. An item that is retried ends again, and its last end counts
    """

    def __init__(self, parsed: Arguments, prefix: str | None = None) -> None:
        self.prints_results = parsed.json
        self._prefix = prefix
        self.failures = 0
        self.statuses: dict[str, str] = {}
        self.is_incomplete = False

    def add(self, item: WorkItem) -> None:
        self.statuses[item.work_id] = item.status
        self.failures += item.status != "completed"
        if self.prints_results:
            print_line(as_json(item))
        elif item.status != "completed" and self.failures <= _FAILURES_SHOWN:
            cause = str(item.error or "").strip().partition("\n")[0]
            print_line(shortened(escaped(f"{item.work_id} {item.status}" + (cause and f": {cause}")), 200))

    def conclude(self, unfinished: int = 0) -> int:
        counts = Counter(self.statuses.values())
        parts = [f"{counts[status]} {status}" for status in ("completed", "failed", "cancelled") if counts[status]]
        summary = ", ".join(parts + [f"{unfinished} not finished in time"] * bool(unfinished))
        if counts["failed"] and self._prefix:
            summary += f". To run them again: ringrift work retry --status failed --prefix {shlex.quote(self._prefix)}"
        succeeded = not (counts["failed"] or counts["cancelled"] or unfinished or self.is_incomplete)
        if summary and not self.prints_results:
            print_line(summary)
        elif summary and not succeeded:
            log.warning("%s", summary)
        return 0 if succeeded else REFUSED


async def wait_for_one(client: AsyncClient, parsed: Arguments, work_id: str, seconds: float | None) -> int:
    item = await client.work.wait(work_id, seconds)
    print_answer(vars(item), parsed, item_fields)
    return 0 if item.status == "completed" else REFUSED


async def _wait(client: AsyncClient, parsed: Arguments) -> int:
    chosen = Selection.of(parsed)
    if chosen.single is not None:
        return await wait_for_one(client, parsed, chosen.single, parsed.seconds)
    outcomes = Outcomes(parsed, chosen.prefix)
    progress = ProgressLine(chosen.prefix or chosen.work_type or "", None)
    until = time.monotonic() + (float("inf") if parsed.seconds is None else parsed.seconds)
    following = _follow_filter if chosen.ids is None else _follow_ids
    try:
        # The loops end by themselves in time. This limit is for an outage, which they would wait out.
        limit = None if parsed.seconds is None else parsed.seconds + parsed.timeout
        with suppress(asyncio.TimeoutError):
            await asyncio.wait_for(following(client, chosen, outcomes, progress, until), limit)
    finally:
        progress.clear()
    if progress.total is None:
        log.warning("No agent has answered in time.")
        return REFUSED
    return outcomes.conclude(progress.total - progress.done)


async def _follow_ids(
    client: AsyncClient, chosen: Selection, outcomes: Outcomes, progress: ProgressLine, until: float
) -> None:
    progress.total = len(chosen.ids or ())
    async for news in follow(client.request, chosen.ids or (), _COUNT_SECONDS):
        progress.clear()
        for item in news.ended:
            outcomes.add(item)
        for missing in news.gone.values():
            outcomes.is_incomplete = True
            log.warning("%s", escaped(str(missing)))
        progress.done += len(news.ended) + len(news.gone)
        progress.failed = outcomes.failures
        progress.draw()
        if time.monotonic() >= until:
            return


async def _follow_filter(
    client: AsyncClient, chosen: Selection, outcomes: Outcomes, progress: ProgressLine, until: float
) -> None:
    feed = Feed(client.request, chosen.prefix, chosen.work_type, brief=not outcomes.prints_results)
    query = {"prefix": chosen.prefix, "type": chosen.work_type}
    counts = await client.work.stats(prefix=chosen.prefix, work_type=chosen.work_type)
    missed = False
    while True:
        # The counts come first, so that the feed has everything that they show as ended.
        unfinished = counts["pending"] + counts["claimed"] + counts["running"]
        is_last = not unfinished or time.monotonic() >= until
        progress.total = max(counts["total"], progress.total or 0)
        missed |= await _drain(feed, 0 if is_last else _COUNT_SECONDS, outcomes, progress)
        if is_last:
            break
        counts = await client.request("GET", "/work/stats", query=query, timeout=None)
        progress.note = "" if counts["claimed"] or counts["running"] else await _why_pending(client, query)
    progress.total = progress.done + unfinished
    progress.clear()
    if missed and chosen.warn_of_gaps(outcomes.statuses):
        outcomes.is_incomplete = outcomes.prints_results and chosen.prefix is not None
    if not progress.total:
        raise NotFound(f"No work item has {chosen}.", status=404)


async def _drain(feed: Feed, seconds: int, outcomes: Outcomes, progress: ProgressLine) -> bool:
    """Reads the feed for a time, and then to its end. It returns whether items may have been missed."""
    until = time.monotonic() + seconds
    missed = False
    while True:
        news = await feed.poll(seconds)
        missed |= news.missed
        progress.clear()
        for item in news.ended:
            outcomes.add(item)
        progress.done, progress.failed = len(outcomes.statuses), outcomes.failures
        progress.total = max(progress.done, progress.total or 0)
        progress.draw()
        if not news.more:
            if time.monotonic() >= until:
                return missed
            await asyncio.sleep(_PAUSE_SECONDS)


async def _why_pending(client: AsyncClient, query: dict[str, str | None]) -> str:
    first = {**query, "status": "pending", "limit": 1, "brief": "true"}
    items = (await client.request("GET", "/work", query=first, timeout=None))["items"]
    return str(items[0].get("pending_message") or "") if items else ""
