"""The requests about one claimed work item, with their fallbacks for older agents."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..errors import (
    ApiError,
    InvalidRequest,
    LimitExceeded,
    NotClaimant,
    NotFound,
    StaleAttempt,
    UpgradePending,
    WrongState,
)
from ..model import WorkItem, read
from ..older_agents import WITHOUT_HEARTBEATS, is_unknown, newer_route
from ..output.fields import work_log
from ..transport import ANSWER_SECONDS, Request, segment, warn_once
from ..values import cut
from .results import ResultBatcher

# An agent refuses a request with one of these if the attempt is over.
OVER = (NotClaimant, NotFound, StaleAttempt, WrongState)
CANCELLED = "cancelled"
_MAX_REASON_CHARACTERS = 250
_OLD_MAX_PAUSE_SECONDS = 3600


class Claim:
    """
    :ivar beats: the agents take heartbeats, as far as is known
    :ivar joins: the agents can claim the next item together with a result, as far as is known
    """

    def __init__(self, request: Request, node_id: str, item: WorkItem, batcher: ResultBatcher | None = None) -> None:
        self.item = item
        self._batcher = batcher
        self._request = request
        self._node_id = node_id
        self._path = f"/work/{segment(item.work_id)}"
        # Agents that number attempts refuse requests of earlier ones. They take heartbeats once every voter does.
        self.fenced = item.attempt is not None
        self.beats = self.fenced
        self.joins = self.fenced

    def through(self, request: Request) -> Claim:
        """The same claim for use on another event loop."""
        return Claim(request, self._node_id, self.item)

    async def start(self) -> None:
        try:
            await self._post("start", {})
        except WrongState as refused:
            if refused.details.get("status") != "running":  # Otherwise the answer to an earlier request was lost.
                raise

    async def heartbeat(self, progress: Any, answer_within: float = ANSWER_SECONDS) -> Mapping[str, Any]:
        """Renews the lease. Progress that the agent refuses is left out."""
        if not self.beats:
            return {}
        if progress is not None:
            try:
                return await self._post("heartbeat", {"progress": progress}, answer_within)
            except (InvalidRequest, LimitExceeded) as refused:
                warn_once(
                    f"The agent rejected the progress report ({refused.code}), so heartbeats are sent without it."
                )
        return await self._post("heartbeat", {}, answer_within)

    async def lost(self) -> str | None:
        """Why the item is no longer ours, or None. This is all that agents without heartbeats can tell."""
        now = await self._read()
        if now.status in ("claimed", "running") and self._is_ours(now):
            return None
        return f"it is {now.status}, attempt {now.last_attempt}, by {now.claimed_by or 'nobody'}"

    async def complete(self, result: Any) -> None:
        await self._post("complete", {"result": result})

    async def complete_and_claim(self, result: Any, types: Sequence[str]) -> Mapping[str, Any] | None:
        """Returns the next item, if any. If the agent cannot do this, nothing happens but that `joins` turns false."""
        if self._batcher is not None and (reported := await self._batcher.complete(self.item, result, types)):
            return reported.next
        try:
            answer = await self._post("complete", {"result": result, "next_types": types})
        except InvalidRequest as refused:
            if not _knows_no_next(refused):
                raise
            self.joins = False
            return None
        claimed: Mapping[str, Any] | None = answer.get("next")
        return claimed

    async def is_completed(self) -> bool:
        """Whether an earlier request, whose answer was lost, has completed it."""
        try:
            now = await self._read()
        except ApiError:
            return False
        return now.status == "completed" and self._is_ours(now)

    async def last_error(self) -> str:
        """The first line of the item's error, if it can be read."""
        try:
            return str((await self._read()).error or "").partition("\n")[0]
        except ApiError:
            return ""

    async def fail(self, error: str, retry: bool = True, pause: int | None = None) -> WorkItem | None:
        """Returns the item as it is afterwards, or None if it was no longer ours."""
        body: dict[str, Any] = {"error": error}
        if not retry:
            body["retry"] = False
        elif pause is not None:
            body["retry_seconds"] = pause
        try:
            return read(WorkItem, await self._post("fail", body))
        except OVER:
            return None
        except (InvalidRequest, UpgradePending):
            if pause is None or pause <= _OLD_MAX_PAUSE_SECONDS:
                raise
        shortened = f"agents before 0.3.0 wait for {_OLD_MAX_PAUSE_SECONDS} s at most, not for {pause} s"
        log = work_log(self.item.work_id, self.item.work_type, self.item.last_attempt)
        log.warning("Work %s will be retried early: %s.", self.item.work_id, shortened)
        return await self.fail(f"{error} ({shortened})", retry, _OLD_MAX_PAUSE_SECONDS)

    async def postpone(self, reason: str, seconds: int) -> bool:
        """Gives the item back until later. Returns false if the agents cannot do that."""
        body = {"after_seconds": seconds, "reason": cut(reason, _MAX_REASON_CHARACTERS)}
        try:
            await newer_route(self._post("postpone", body), "postpone work")
        except UpgradePending:
            return False
        except OVER:
            pass
        return True

    async def release(self, reason: str) -> bool:
        """Gives the item back. Returns false if that cost an attempt, as it may with older agents.

        :param reason: the error that is recorded in that case
        """
        try:
            await self._post("release", {})
        except (NotClaimant, StaleAttempt):
            pass
        except (InvalidRequest, NotFound, UpgradePending, WrongState):
            return await self.fail(reason, pause=0) is None
        return True

    async def _read(self) -> WorkItem:
        return read(WorkItem, await self._request("GET", self._path, timeout=None))

    def _is_ours(self, now: WorkItem) -> bool:
        return now.claimed_by == self._node_id and now.last_attempt == self.item.last_attempt

    async def _post(self, step: str, body: dict[str, Any], answer_within: float = ANSWER_SECONDS) -> Mapping[str, Any]:
        """Tries until there is an answer. It needs no Idempotency-Key, because a repeat is refused."""
        known = {name: value for name, value in body.items() if self.beats or not name.startswith("retry")}
        if self.fenced:
            known["attempt"] = self.item.last_attempt
        try:
            answer: Mapping[str, Any] = await self._request(
                "POST",
                f"{self._path}/{step}",
                body={"node_id": self._node_id, **known},
                key="",
                timeout=None,
                answer_within=answer_within,
                ask_room=(f"{self._path}/room", self._node_id) if step == "complete" else None,
            )
        except (UpgradePending, InvalidRequest) as refused:
            newer = step in ("release", "postpone") or body.get("retry_seconds", 0) > _OLD_MAX_PAUSE_SECONDS
            if newer or not self.beats or not is_unknown(refused) or _knows_no_next(refused):
                raise
            self.beats = False
            self.fenced = self.fenced and isinstance(refused, UpgradePending)
            warn_once(WITHOUT_HEARTBEATS)
            return {} if step == "heartbeat" else await self._post(step, body)
        return answer


def _knows_no_next(refused: ApiError) -> bool:
    return isinstance(refused, InvalidRequest) and is_unknown(refused) and "next_types" in str(refused.details)
