"""What changes in a cluster, as it happens: leader and members."""

from __future__ import annotations

import asyncio
import json
import logging
from collections.abc import AsyncIterator
from dataclasses import dataclass

import aiohttp

from .errors import RingRiftError
from .model import Leader, Member, read
from .transport import Transport

log = logging.getLogger("ringrift")

# An agent sends a comment every 15 s.
_SILENCE = 40.0
_RECONNECT = 1.0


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


async def cluster_changes(transport: Transport) -> AsyncIterator[Leader | Member]:
    """The present leader and members, and then every change of them. Goes on after whatever happens to agents and connections."""
    reader = EventReader()
    known: dict[str, object] = {}
    failures = 0
    while True:
        headers = {"Last-Event-ID": reader.last_id} if reader.last_id else {}
        try:
            response = await transport.stream("/events", headers, _SILENCE)
            async with response:
                failures = 0
                async for line in response.content:
                    event = reader.line(line.decode(errors="replace").rstrip("\r\n"))
                    change = _change(event) if event else None
                    if change is not None and _differs(known, change):
                        yield change
        except (RingRiftError, aiohttp.ClientError, asyncio.TimeoutError, OSError, ValueError) as error:
            failures += 1
            if failures == 5:
                log.warning("Cannot read the event stream: %s. Retrying.", str(error).rstrip("."))
        await asyncio.sleep(_RECONNECT)


def _change(event: Event) -> Leader | Member | None:
    document = json.loads(event.data)
    if event.name == "leader":
        return read(Leader, document)
    if event.name == "member":
        return read(Member, {**document, "since": document.get("at")})
    return None


def _differs(known: dict[str, object], change: Leader | Member) -> bool:
    """A stream that begins anew tells the present state once more."""
    name = f"member {change.node_id}" if isinstance(change, Member) else "leader"
    state = change.state if isinstance(change, Member) else (change.leader, change.epoch)
    before = known.get(name)
    known[name] = state
    return state != before
