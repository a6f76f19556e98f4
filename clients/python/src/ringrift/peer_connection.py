"""The connection by which an agent knows that this process runs."""

from __future__ import annotations

import http.client
import os
import socket
import ssl
import threading
import time
import weakref
from contextlib import suppress
from typing import Any
from urllib.parse import urlsplit

from .errors import RingRiftError
from .transport import Transport, _unreachable, with_token
from .values import encode

_sockets: weakref.WeakSet[socket.socket] = weakref.WeakSet()
# A fork waits for this, so that its child knows every socket that it has inherited.
_opening = threading.Lock()


class PeerConnection(http.client.HTTPConnection):
    """Not one of aiohttp's, which need an event loop, are shared between requests, and cannot be closed after a fork."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._url = transport.settings.urls[0]
        address = urlsplit(self._url)
        self._path = f"{address.path}/peers"
        self._tls: ssl.SSLContext | None = None
        if address.scheme == "https":
            self._tls = transport.tls or transport.settings.trust.context() or ssl.create_default_context()
        self._aborted = False
        super().__init__(address.hostname or "", address.port or (443 if self._tls else 80))

    def ask(self, body: dict[str, Any], timeout: float) -> Any:
        """Sends one request. A failure closes the connection, and the next request opens another."""
        try:
            return self._ask(body, timeout)
        except (OSError, http.client.HTTPException) as error:
            self.close()
            raise _unreachable(self._url, error) from error
        except RingRiftError:
            self.close()
            raise

    def _ask(self, body: dict[str, Any], timeout: float) -> Any:
        token = self._transport.settings.credential.read()
        deadline = time.monotonic() + timeout
        self.timeout = timeout
        if self.sock is not None:
            self.sock.settimeout(timeout)
        self.request("POST", self._path, encode(body), with_token({"Content-Type": "application/json"}, token))
        with self.getresponse() as response:
            content = response.read()
        if time.monotonic() > deadline:
            raise TimeoutError  # This process was frozen, so the answer is out of date.
        return self._transport.read_answer(self._url, "/peers", token, response, content)

    def abort(self) -> None:
        """Ends the connection for good. Any thread may call this, and so may a signal handler."""
        self._aborted = True
        if (connected := self.sock) is not None:
            with suppress(OSError):
                socket.socket.shutdown(connected, socket.SHUT_RDWR)  # SSLSocket's own method is not thread-safe.

    def connect(self) -> None:
        *others, last = socket.getaddrinfo(self.host, self.port, type=socket.SOCK_STREAM)
        for family, *_, address in others:
            with suppress(OSError):
                return self._connect(family, address)
        return self._connect(last[0], last[-1])

    def _connect(self, family: int, address: Any) -> None:
        with _opening:
            opened = socket.socket(family)
            if self._tls is not None:
                name = self._transport.settings.trust.server_name or self.host
                opened = self._tls.wrap_socket(opened, server_hostname=name)
            _sockets.add(opened)
        self.sock = opened
        try:
            opened.settimeout(self.timeout)
            opened.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            opened.connect(address)
            if self._aborted:
                raise ConnectionAbortedError
        except OSError:
            opened.close()
            raise


def _close_inherited() -> None:
    """A child's copy of a socket would hide the end of its parent from the agent."""
    _opening.release()
    for inherited in list(_sockets):
        if (descriptor := inherited.detach()) >= 0:
            os.close(descriptor)


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_opening.acquire, after_in_parent=_opening.release, after_in_child=_close_inherited)
