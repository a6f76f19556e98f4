"""Gets work items for a worker, and holds back while the worker keeps failing."""

from __future__ import annotations

import asyncio
import logging
import math
import time
import uuid
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from typing import Any

from ..errors import Internal, LimitExceeded, NotFound, RingRiftError
from ..model import WorkItem, read
from ..transport import segment
from ..work import Request
from .backoff import Backoff
from .claim import Claim
from .outcome import Outcome

log = logging.getLogger("ringrift")

_MAX_SPARED = 20
_QUICK_SECONDS = 2.0
_REFUSED_PAUSE_SECONDS = 5.0
NOT_BEGUN = "its worker had no time for it"


class Claimer:
    """
    :param held: lists the ids of the items that this worker holds
    :param halted: is done when no more work is wanted
    """

    def __init__(
        self,
        request: Request,
        node_id: str,
        types: Sequence[str],
        held: Callable[[], Collection[str]],
        halted: asyncio.Future[Any],
    ) -> None:
        self._request = request
        self._node_id = node_id
        self._held = held
        self._halted = halted
        self._backoffs = {work_type: Backoff() for work_type in sorted(types)}
        self._fenced = False

    def healthy_types(self) -> list[str]:
        now = time.monotonic()
        return [work_type for work_type, backoff in self._backoffs.items() if not backoff.is_failing(now)]

    def rest(self) -> float:
        """Seconds until work of any type may be claimed."""
        now = time.monotonic()
        return min(backoff.rest(now) for backoff in self._backoffs.values())

    def record(self, item: WorkItem, outcome: Outcome) -> None:
        """Notes how an attempt ended. A function that gives up or names its own pause says that the item is at fault."""
        backoff, now = self._backoffs[item.work_type], time.monotonic()
        if outcome.kind == "completed":
            backoff.succeeded()
        elif outcome.kind != "fatal" and outcome.pause is None:
            backoff.failed(item.work_id, now)
            if backoff.is_failing(now):
                log.warning(
                    "%d attempts in a row have failed here: no %s work is claimed for %.1f s.",
                    backoff.failures,
                    item.work_type,
                    backoff.rest(now),
                )

    def claim_of(self, document: Mapping[str, Any]) -> Claim:
        self._fenced = "attempt" in document
        return Claim(self._request, self._node_id, read(WorkItem, document))

    async def claim(self, most: int, wait_seconds: int) -> list[Claim]:
        """Claims up to `most` items of the types that do not rest."""
        now = time.monotonic()
        rests = {work_type: backoff.rest(now) for work_type, backoff in self._backoffs.items()}
        types = [work_type for work_type, rest in rests.items() if rest == 0]
        if not types:
            return []
        wait_seconds = min([wait_seconds, *(math.ceil(rest) for rest in rests.values() if rest > 0)])
        failing = any(self._backoffs[work_type].is_failing(now) for work_type in types)
        claims = await self._ask(types, 1 if failing else most, wait_seconds)
        return [chosen for claim in claims if (chosen := await self._choose(claim)) is not None]

    async def _choose(self, claim: Claim) -> Claim | None:
        """Exchanges an item that a failing worker should not try for another of its type, if there is one."""
        work_type = claim.item.work_type
        backoff = self._backoffs[work_type]
        # Agents of the first release count an item that is given back as failed.
        if not backoff.is_failing(time.monotonic()) or not claim.fenced:
            return claim
        if await self._others_work(claim.item, backoff):
            backoff.saw_others(time.monotonic())
        # Spared items are held until the end, or each claim would bring the same one again.
        spared: list[Claim] = []
        chosen: Claim | None = claim
        while chosen is not None and backoff.spares(chosen.item, time.monotonic()):
            spared.append(chosen)
            more = await self._ask([work_type], 1, 0) if len(spared) < _MAX_SPARED else []
            chosen = more[0] if more else None
        if chosen is None and backoff.blames_item(claim.item):
            chosen = spared.pop(0)
        await asyncio.gather(*(other.release(NOT_BEGUN) for other in spared))
        if spared:
            log.info("Left the last attempt of %d work items to other workers.", len(spared))
        backoff.claimed(time.monotonic())
        return chosen

    async def _others_work(self, item: WorkItem, backoff: Backoff) -> bool:
        ours = {item.work_id, *self._held()}
        with suppress(RingRiftError):
            for status in ("claimed", "running"):
                query = {"type": item.work_type, "status": status, "limit": min(1000, len(ours) + 1)}
                page = await self._request("GET", "/work", query=query, timeout=_QUICK_SECONDS)
                if any(other["work_id"] not in ours for other in page["items"]):
                    return True
            for work_id in list(backoff.failed_ids):
                with suppress(NotFound):
                    now = await self._request("GET", f"/work/{segment(work_id)}", timeout=_QUICK_SECONDS)
                    if now["status"] == "completed" and work_id in backoff.failed_ids:
                        backoff.failed_ids.remove(work_id)
                        return True
        return False

    async def _ask(self, types: Sequence[str], most: int, wait_seconds: int) -> list[Claim]:
        if self._halted.done():
            return []
        wanted = {"node_id": self._node_id, "work_types": types, "max": min(most, 1000)}
        # Newer agents take back an unanswered claim by themselves, unless it has a key with which it may be repeated.
        key = "" if self._fenced else uuid.uuid4().hex
        asking = asyncio.ensure_future(
            self._request("POST", "/work/claim", body={**wanted, "wait_seconds": wait_seconds}, key=key, timeout=None)
        )
        try:
            await asyncio.wait([asking, self._halted], return_when=asyncio.FIRST_COMPLETED)
        finally:
            answered = not asking.cancel()
        if not answered:
            if key:
                await self._take_back(wanted, key)
            return []
        try:
            return [self.claim_of(document) for document in asking.result()["items"]]
        except (Internal, LimitExceeded) as refused:
            log.warning("No work could be claimed, trying again in %.0f s: %s", _REFUSED_PAUSE_SECONDS, refused)
            await asyncio.wait([self._halted], timeout=_REFUSED_PAUSE_SECONDS)
            return []

    async def _take_back(self, wanted: dict[str, Any], key: str) -> None:
        """Repeats an abandoned claim to learn what it was granted, and releases that."""
        try:
            answer = await self._request("POST", "/work/claim", body=wanted, key=key, timeout=_QUICK_SECONDS)
            for document in answer["items"]:
                await self.claim_of(document).release(NOT_BEGUN)
        except RingRiftError as error:
            log.info("Whether the last claim was granted is not known: %s", error)
