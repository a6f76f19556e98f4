"""Recognizes refusals that only mean that an agent is too old."""

from __future__ import annotations

from collections.abc import Awaitable
from typing import Any

from .errors import InvalidRequest, NotFound, UpgradePending

WITHOUT_HEARTBEATS = (
    "Some agents are too old for work heartbeats: a dead worker's item is retried only when its node is gone, "
    "or after timeout_seconds."
)


async def newer_route(request: Awaitable[Any], purpose: str) -> Any:
    """Awaits a request that older agents do not know, and says so if that is why it is refused."""
    try:
        return await request
    except (NotFound, InvalidRequest) as refused:
        if not (is_unknown(refused) if isinstance(refused, InvalidRequest) else _is_unknown_path(refused)):
            raise
        raise UpgradePending(
            f"This agent is too old to {purpose}: upgrade the cluster's agents.", status=refused.status
        ) from refused


def is_unknown(refused: InvalidRequest | UpgradePending) -> bool:
    """Whether an agent does not know a field or parameter, rather than refusing its value."""
    # Agents before 0.3.0 say it only in words, here and for paths.
    return isinstance(refused, UpgradePending) or "unknown" in refused.details or "is not known" in str(refused.details)


def _is_unknown_path(refused: NotFound) -> bool:
    return refused.details.get("reason") == "unknown_path" or "There is nothing at this path" in str(refused)
