"""Changes many work items, a thousand for each entry of the log."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ..model import BulkResult, WorkId, id_of
from ..names import check_type
from ..older_agents import newer_route
from ..transport import Request

_MAX_IDS = 1000


def ids_of(items: Iterable[WorkId]) -> list[str]:
    """Each id once. A single text is one id, and not a sequence of letters."""
    return [items] if isinstance(items, str) else list(dict.fromkeys(map(id_of, items)))


async def change_many(
    request: Request, action: str, items: Iterable[WorkId] | None, timeout: float | None = 30.0, **filters: str | None
) -> BulkResult:
    """Applies an action to the given items, or to those that match the filters `prefix`, `type` and `status`."""
    given = {name: value for name, value in filters.items() if value is not None}
    if "" in given.values():
        raise ValueError("an empty prefix or type would match all work; is a variable unset?")
    if (items is None) == (not given):
        raise ValueError(f"to {action} work, give either ids, or any of a prefix, a type and a status")
    bodies: list[dict[str, Any]] = [given]
    if items is None:
        await check_type(request, given.get("type"))
    else:
        ids = ids_of(items)
        bodies = [{"work_ids": ids[start : start + _MAX_IDS]} for start in range(0, len(ids), _MAX_IDS)]
    changed = refused = 0
    reasons: dict[str, str] = {}
    for body in bodies:
        while True:
            # Agents remember a limited number of keys, and acknowledging twice does no harm.
            key = "" if action == "acknowledge" else None
            change = request("POST", f"/work-bulk/{action}", body=body, key=key, timeout=timeout)
            answer = await newer_route(change, f"{action} many items at once, which needs 0.3.0")
            changed += answer["changed"]
            refused += answer["refused_count"]
            reasons.update((one["work_id"], one["message"]) for one in answer["refused"])
            if answer["next"] is None:
                break
            body["after"] = answer["next"]
    return BulkResult(changed, refused, reasons)
