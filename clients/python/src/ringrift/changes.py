"""What changes in a cluster, as it happens: leader and members."""

import asyncio
import json
import logging
import math
import time
from collections.abc import AsyncGenerator, AsyncIterator
from contextlib import aclosing
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from typing import Any

import aiohttp

from .errors import ApiError, ConfigurationError, NotReady, PermissionDenied, RingRiftError
from .model import Leader, Member, read
from .transport import ANSWER_SECONDS, Transport

log = logging.getLogger("ringrift")

# An agent sends a comment every 15 s.
_SILENCE = 40.0
_RECONNECT = 1.0
_GONE = ("FAILED", "LEFT")
_MISSING_FOR = 3.0
_FAILURES_BEFORE_WARNING = 5


@dataclass(frozen=True)
class Event:
    """One server-sent event."""

    name: str
    data: str


class EventReader:
    """Makes events of lines, as the standard of server-sent events has it. Keeps the last id."""

    def __init__(self) -> None:
        self.last_id: str | None = None
        self._name = ""
        self._data: list[str] = []

    def line(self, line: str) -> Event | None:
        """:return: the event that this line ends"""
        if not line:
            event = Event(self._name or "message", "\n".join(self._data)) if self._data else None
            self._name, self._data = "", []
            return event
        field, _, value = line.partition(":")
        value = value.removeprefix(" ")
        if field == "event":
            self._name = value
        elif field == "data":
            self._data.append(value)
        elif field == "id":
            self.last_id = value
        return None


class ClusterFollower:
    """Follows an agent's events, and completes them from its list of members."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._reader = EventReader()
        self._reported: dict[str, Member] = {}
        self._leader: tuple[str | None, int] | None = None
        self._listed: dict[str, Member] = {}
        self._missing: set[str] = set()
        self._agent: str | None = None
        self._failures = 0
        self._token_refusal: Exception | None = None

    async def changes(self) -> AsyncIterator[Leader | Member]:
        """The present members and leader, and then every change. It outlasts outages, and raises a refusal."""
        while True:
            headers = {"Last-Event-ID": self._reader.last_id} if self._reader.last_id else {}
            try:
                async with (
                    await self._transport.stream("/events", headers, _SILENCE) as response,
                    aclosing(self._read(response.content)) as changes,
                ):
                    async for change in changes:
                        yield change
            except (TimeoutError, RingRiftError, aiohttp.ClientError, OSError, ValueError) as error:
                if self._is_refusal(error):
                    if self._token_refusal is not None:
                        raise self._token_refusal from None
                    # Inside the cluster, these routes need no token, but refuse one whose role does not include them.
                    self._token_refusal, self._transport = error, self._transport.anonymous()
                    continue
                self._failures += 1
                if self._failures == _FAILURES_BEFORE_WARNING:
                    log.warning("Cannot read the event stream: %s. Retrying.", str(error).rstrip("."))
            await asyncio.sleep(_RECONNECT)

    def _is_refusal(self, error: Exception) -> bool:
        if isinstance(error, ApiError):
            return error.status in (401, 403, 407) and not self._transport.is_outage(error)
        # Through Kubernetes, a cluster may only not exist yet.
        return isinstance(error, PermissionDenied if self._transport.settings.kube else ConfigurationError)

    async def _read(self, content: aiohttp.StreamReader) -> AsyncGenerator[Leader | Member]:
        self._agent = None
        compare_at = time.monotonic() + _MISSING_FOR if self._reported else math.inf
        unread = b""
        try:
            if self._reported:
                await self._meet_agent()
            while not content.at_eof():
                *lines, unread = (unread + await _read_until(content, compare_at)).split(b"\n")
                for line in lines:
                    event = self._reader.line(line.decode(errors="replace").rstrip("\r"))
                    if event and (change := await self._change(event)):
                        yield change
                if time.monotonic() >= compare_at:
                    for member in await self._departed():
                        yield member
                    compare_at = time.monotonic() + _MISSING_FOR if self._missing else math.inf
        except RingRiftError:
            self._reader = EventReader()  # An event may be lost, so the next stream has to begin with the whole state.
            raise

    async def _meet_agent(self) -> None:
        """An agent that lists only itself may not have heard its peers yet. This then raises `NotReady`."""
        await self._list()
        if len(self._listed) <= 1:
            await self._get("/health/ready")
            await self._list()
            if len(self._listed) > 1:
                raise NotReady("The agent has only just joined its cluster.")
        self._agent = (await self._get("/swim/instance"))["node_id"]
        self._missing = self._reported.keys() - self._listed.keys()
        self._failures = 0

    async def _change(self, event: Event) -> Leader | Member | None:
        """None unless the event is news. A stream that begins anew tells the present state once more."""
        document = json.loads(event.data)
        if event.name == "member":
            return await self._member_change(read(Member, {**document, "since": document.get("at")}))
        return await self._leader_change(read(Leader, document)) if event.name == "leader" else None

    async def _member_change(self, member: Member) -> Member | None:
        if self._agent is None:
            await self._meet_agent()
        if (listed := self._listed.get(member.node_id)) is None or listed.state != member.state:
            await self._list()
        before = self._reported.get(member.node_id)
        listed = self._listed.get(member.node_id, before or member)
        member = replace(member, address=listed.address, source=listed.source, pool=listed.pool)
        self._reported[member.node_id] = member
        return None if before and (before.state, before.address) == (member.state, member.address) else member

    async def _leader_change(self, leader: Leader) -> Leader | None:
        if (leader.leader, leader.epoch) == self._leader:
            return None
        if self._leader is None and self._listed.keys() - self._reported.keys():
            raise NotReady("The agent is still finding its peers.")  # The first leader comes after all members.
        if self._agent and leader.leader:
            await self._list()
            listed = self._listed.get(leader.leader)
            leader = replace(leader, address=listed.address if listed else None, is_self=leader.leader == self._agent)
        self._leader = leader.leader, leader.epoch
        return leader

    async def _departed(self) -> list[Member]:
        """A restarted agent finds its peers one by one, so a member is gone only if the list stays without it."""
        await self._list()
        before, self._missing = self._missing, self._reported.keys() - self._listed.keys()
        if self._missing != before:
            return []
        gone, self._missing = [self._reported.pop(node) for node in sorted(before)], set()
        now = datetime.now(UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")
        return [replace(member, state="LEFT", since=now) for member in gone]

    async def _list(self) -> None:
        self._listed = {each["node_id"]: read(Member, each) for each in (await self._get("/members"))["members"]}
        self._reported = {
            node: it for node, it in self._reported.items() if node in self._listed or it.state not in _GONE
        }

    async def _get(self, path: str) -> Any:
        return await self._transport.request("GET", path, timeout=ANSWER_SECONDS)


async def _read_until(content: aiohttp.StreamReader, deadline: float) -> bytes:
    """Returns nothing if nothing has come by the deadline."""
    if deadline == math.inf:
        return await content.readany()
    reading = asyncio.create_task(content.readany())
    try:
        await asyncio.wait([reading], timeout=deadline - time.monotonic())
        return reading.result() if reading.done() else b""
    finally:
        reading.cancel()
        await asyncio.wait([reading])
