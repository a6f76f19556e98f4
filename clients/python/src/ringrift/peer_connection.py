"""The connection by which an agent knows that this process runs."""

import http.client
import socket
import ssl
import time
from contextlib import suppress
from typing import Any
from urllib.parse import urlsplit

from .errors import RingRiftError
from .own_sockets import open_own
from .transport import Transport, _unreachable, with_token
from .values import encode


class PeerConnection(http.client.HTTPConnection):
    """Not one of aiohttp's, which need an event loop, and are shared between requests."""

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

    def _new_socket(self, family: int) -> socket.socket:
        if self._tls is None:
            return socket.socket(family)
        name = self._transport.settings.trust.server_name or self.host
        return self._tls.wrap_socket(socket.socket(family), server_hostname=name)

    def _connect(self, family: int, address: Any) -> None:
        self.sock = opened = open_own(lambda: self._new_socket(family))
        try:
            opened.settimeout(self.timeout)
            opened.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            opened.connect(address)
            if self._aborted:
                raise ConnectionAbortedError
        except OSError:
            opened.close()
            raise
