"""Compares configs by value. Agents compare bytes, in which the order of keys and the form of numbers count."""

import json
from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from ..errors import Forbidden, NotFound
from ..transport import Request, segment
from ..values import encode, plain
from .feed import read_each


def _number(text: str) -> int | float:
    return int(number) if (number := float(text)).is_integer() else number


_DECODER = json.JSONDecoder(parse_float=_number)
_ENCODER = json.JSONEncoder(sort_keys=True, ensure_ascii=False, separators=(",", ":"))


def canonical(encoded: bytes) -> bytes:
    """The same bytes for equal JSON values. It is never sent, because a job may depend on the order of its keys."""
    return _ENCODER.encode(_DECODER.decode(encoded.decode())).encode(errors="backslashreplace")


async def with_stored_configs(request: Request, items: Sequence[dict[str, Any]]) -> list[dict[str, Any]]:
    """Replaces each config by the one that the cluster has under the same id, if the two are equal."""

    async def replaced(item: dict[str, Any]) -> dict[str, Any]:
        with suppress(NotFound, Forbidden):
            stored = (await request("GET", f"/work/{segment(item['work_id'])}", timeout=None))["config"]
            if canonical(encode(stored)) == canonical(encode(item.get("config") or {})):
                return {**item, "config": plain(stored)}
        return item

    return await read_each(replaced, items)
