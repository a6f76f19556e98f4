"""Answers the requests that a job usually makes, from memory."""

import json
from collections.abc import Mapping
from typing import Any
from urllib.parse import unquote

from ..errors import AlreadyExists, NotFound, VersionConflict
from ..model import Peer, WorkItem, read
from ..peers import PeerFollower
from ..values import encode

_ONLY_PEER = Peer("test", "127.0.0.1", is_self=True)


def only_peer(follower: PeerFollower) -> list[Peer]:
    """The list can never change, so the loop ends after it."""
    follower.close()
    return [_ONLY_PEER]


class StandIn:
    """
    :param running: the item of the job under test
    :param results: those of its inputs, by id
    :ivar keys: the values of the keys
    :ivar submitted: the items that were added
    """

    def __init__(self, running: WorkItem, results: Mapping[str, Any], keys: dict[str, Any]) -> None:
        self.keys = keys
        self.submitted: list[WorkItem] = []
        self._versions = dict.fromkeys(keys, 1)
        self._last_number = 1
        self._items = {name: WorkItem(name, "input", {}, "completed", result=value) for name, value in results.items()}
        self._items[running.work_id] = running

    async def request(
        self, method: str, path: str, *, body: Any = None, query: Mapping[str, Any] | None = None, **ignored: Any
    ) -> Any:
        """Takes the place of `Transport.request`."""
        body = json.loads(body if isinstance(body, bytes) else encode(body))
        return json.loads(encode(self._answer(method, path, body, query or {})))

    def _answer(self, method: str, path: str, body: Any, query: Mapping[str, Any]) -> Any:
        kind, _, rest = path.lstrip("/").partition("/")
        if (method, path) == ("POST", "/work") and not any(query.values()):
            return {"items": [vars(item) for item in self._submit(body)]}
        if (method, kind) == ("GET", "work") and rest not in ("", "stats") and "/" not in rest:
            return vars(self._item(unquote(rest), waits=bool(query.get("wait_seconds"))))
        if (method, path) == ("GET", "/kv"):
            return {"items": [self._key(key) for key in sorted(self.keys) if key.startswith(query.get("prefix") or "")]}
        if kind == "kv":
            return self._key(unquote(rest)) if method == "GET" else self._change(method, unquote(rest), body or query)
        if (method, path) == ("GET", "/peers"):
            return {"node_id": _ONLY_PEER.node_id, "peers": [vars(_ONLY_PEER)]}
        if (method, kind) == ("POST", "locks"):
            return {"token": body.get("token") or self._next_number()}
        raise NotImplementedError(
            f"ringrift.testing has no stand-in for {method} {path}. It knows keys, locks, and submitting and getting "
            "work. Replace the method that sends this request with unittest.mock."
        )

    def _submit(self, documents: list[dict[str, Any]]) -> list[WorkItem]:
        added: dict[str, WorkItem] = {}
        for document in documents:
            name = document.get("work_id") or f"work-{self._next_number()}"
            if name in self._items or name in added:
                raise AlreadyExists(f"Work item {name} already exists; nothing was added.", details={"work_id": name})
            known = {"work_id": name, "status": "pending", "inputs": document.get("depends_on")}
            added[name] = read(WorkItem, {"config": {}, **document, **known})
        self._items.update(added)
        self.submitted.extend(added.values())
        return list(added.values())

    def _item(self, name: str, waits: bool) -> WorkItem:
        if name not in self._items:
            raise NotFound(f"Work item {name} not found. Give its result to the test: inputs={{{name!r}: ...}}.")
        if waits and not self._items[name].is_over:
            raise NotImplementedError(f"ringrift.testing does not run submitted work, so {name} would never end.")
        return self._items[name]

    def _key(self, key: str) -> dict[str, Any]:
        if key not in self.keys:
            raise NotFound(f"Key {key} not found.")
        return {"key": key, "value": self.keys[key], "version": self._versions[key]}

    def _change(self, method: str, key: str, fields: Mapping[str, Any]) -> dict[str, Any]:
        version = self._versions.get(key, 0)
        if fields.get("if_version") not in (None, version):
            raise VersionConflict(f"The key {key} has version {version}.", details={"version": version})
        if method == "PUT":
            self.keys[key], self._versions[key] = fields["value"], self._next_number()
            return self._key(key)
        deleted = self._key(key)
        del self.keys[key], self._versions[key]
        return deleted

    def _next_number(self) -> int:
        self._last_number += 1
        return self._last_number
