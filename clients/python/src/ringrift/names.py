"""Warns of names that the cluster does not know, because a typo in them would otherwise do nothing in silence."""

from __future__ import annotations

import difflib
import logging
from collections.abc import Awaitable, Callable, Collection
from contextlib import suppress
from typing import Any

from .errors import RingRiftError

Request = Callable[..., Awaitable[Any]]

# A warning is not worth a long wait. The request that follows reports what is wrong.
_SECONDS = 3.0
_STATUSES = ("pending", "claimed", "running", "completed", "failed", "cancelled")

log = logging.getLogger("ringrift")


async def check_type(request: Request, work_type: str | None) -> None:
    """Warns if the cluster has no work item of this type."""
    if work_type is not None and (problem := await unknown_type(request, work_type)):
        log.warning("%s", problem)


async def unknown_type(request: Request, work_type: str) -> str | None:
    """The warning for a type without work items. None if it has some, or if the agent cannot tell."""
    with suppress(RingRiftError):
        stats = await request("GET", "/work/stats", query={"by": "type"}, timeout=_SECONDS)
        known = [name for name, counts in stats["types"].items() if any(map(counts.get, _STATUSES))]
        if work_type not in known and not stats.get("more_types"):
            return f"The cluster knows no work of the type {work_type!r}.{_suggestion(work_type, known)}"
    return None


async def check_node(request: Request, node_id: str | None) -> None:
    """Warns if a node is no member and holds no work."""
    if node_id is None:
        return
    with suppress(RingRiftError):
        known = {member["node_id"] for member in (await request("GET", "/members", timeout=_SECONDS))["members"]}
        if node_id in known:
            return
        # A worker on a machine without an agent is known only by what it holds.
        nodes = (await request("GET", "/members/work", timeout=_SECONDS))["nodes"]
        known.update(node["node_id"] for node in nodes if node["held"])
        if node_id not in known:
            log.warning("The cluster knows no node %r.%s", node_id, _suggestion(node_id, known))


def _suggestion(name: str, known: Collection[str]) -> str:
    by_spelling = {other.casefold(): other for other in sorted(known)}
    near = difflib.get_close_matches(name.casefold(), by_spelling, n=1)
    return f" Did you mean {by_spelling[near[0]]!r}?" if near else ""
