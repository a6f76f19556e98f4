"""`ringrift work results`."""

from __future__ import annotations

import argparse
import logging
import os
import stat
import sys
from collections.abc import Sequence
from contextlib import aclosing, suppress
from io import UnsupportedOperation
from typing import Any

from ..aio import AsyncClient
from ..model import WorkItem
from ..running import Running
from ..sweep.filters import WorkFilter
from ..sweep.progress import ProgressLine
from ..sweep.results import collected_results, kept_results
from .commands import REFUSED, Arguments, add_command
from .selection import Selection
from .tables import as_json
from .waiting import CUT_SHORT, Outcomes

log = logging.getLogger("ringrift")


def add_to(actions: Any) -> argparse.ArgumentParser:
    results = add_command(actions, "results", "prints ended items as JSON Lines; status 1 if any are missing", _results)
    results.add_argument(
        "--collect",
        action="store_true",
        help="go on until all have ended, and release held results once they are written; status 1 unless all are completed",
    )
    results.set_defaults(status_if_cut_short=CUT_SHORT)
    return results


async def _results(client: AsyncClient, parsed: Arguments) -> int:
    chosen = Selection.of(parsed)
    if parsed.collect:
        if chosen.ids or parsed.status:
            raise ValueError("--collect takes all items of a sweep, so it goes with neither ids nor --status")
        return await _collect(client, chosen.filter)
    if chosen.ids is None:
        async for ended in kept_results(client.request, chosen.filter, parsed.status):
            _write(ended)
        return 0
    items = [item for one in chosen.ids if parsed.status in (None, (item := await client.work.get(one)).status)]
    _write([item for item in items if item.is_over])
    if unfinished := sum(not item.is_over for item in items):
        log.warning("%d items have not ended yet, and are left out.", unfinished)
    return REFUSED if unfinished else 0


async def _collect(client: AsyncClient, chosen: WorkFilter) -> int:
    outcomes = Outcomes(prints_results=True)
    async with aclosing(collected_results(client.request, chosen, ProgressLine(chosen.sweep or "", None))) as batches:
        async for ended in batches:
            # Heartbeats have to go on while a slow reader blocks the pipe.
            await Running(_store, ended).result
            outcomes.statuses.update((item.work_id, item.status) for item in ended)
    return outcomes.conclude(chosen)


def _write(items: Sequence[WorkItem]) -> None:
    for item in items:
        print(as_json(item))
    sys.stdout.flush()


def _store(items: Sequence[WorkItem]) -> None:
    """The cluster may forget these items next, so a file has to have them on its disk."""
    _write(items)
    with suppress(UnsupportedOperation):
        if stat.S_ISREG(os.fstat(sys.stdout.fileno()).st_mode):
            os.fsync(sys.stdout.fileno())
