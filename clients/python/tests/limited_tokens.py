"""Gives agents limited tokens in the way that the operator does, and sends requests as they are."""

import hashlib
import json
import secrets
import ssl
import urllib.error
import urllib.request
from typing import Any
from urllib.parse import urlencode

from .agents import TOKEN, Cluster


def send(url: str, token: str | None, route: str, body: Any = None, tls: ssl.SSLContext | None = None, **headers: str):
    """Returns the status and the JSON of one request, such as "GET /work"."""
    method, path = route.split()
    sent = {name.replace("_", "-"): value for name, value in headers.items()}
    if token:
        sent["Authorization"] = f"Bearer {token}"
    request = urllib.request.Request(
        url + path, None if body is None else json.dumps(body).encode(), sent, method=method
    )
    try:
        response = urllib.request.urlopen(request, timeout=60, context=tls)
    except urllib.error.HTTPError as refused:
        response = refused
    with response:
        return response.status, json.load(response) if response.headers["Content-Type"] == "application/json" else None


class Tokens:
    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._lines: dict[str, str] = {}
        self._generation = 0
        self._other_keys: dict[str, str] = {}

    def create(self, name: str, role: str, *types: str, **fields: Any) -> str:
        token = f"rrt_{name}_{secrets.token_hex(32)}"
        stored = {"role": role, "sha256": hashlib.sha256(token.encode()).hexdigest(), "type": types, **fields}
        self._lines[name] = f"{name} {urlencode(stored, doseq=True)}"
        self._push()
        return token

    def revoke(self, name: str) -> None:
        del self._lines[name]
        self._push()

    def configure(self, **keys: str) -> None:
        """Sets other keys beside the tokens."""
        self._other_keys = keys
        self._push()

    def _push(self) -> None:
        self._generation += 1
        document = {
            "generation": self._generation,
            "keys": {"RINGRIFT_LIMITED_TOKENS": "\n".join(self._lines.values()), **self._other_keys},
        }
        for agent in self._cluster.agents:
            status, answer = send(agent.url, TOKEN, "PUT /config", document)
            assert status == 200, answer
