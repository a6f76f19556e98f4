"""Requests to agents: kept connections, and the same request again until there is an answer."""

import asyncio
import functools
import http.client
import json
import logging
import math
import os
import random
import socket
import ssl
import uuid
import weakref
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping
from contextlib import asynccontextmanager, nullcontext
from typing import Any
from urllib.parse import quote, urlencode

import aiohttp
import yarl

from .abandoned_claims import ClaimAwareResponse
from .answers import has_no_code, is_agents, quoted
from .endpoints import Endpoints
from .errors import (
    AgentUnreachable,
    ApiError,
    LimitExceeded,
    NoQuorum,
    NotReady,
    OutcomeUnknown,
    Overloaded,
    RaftDisabled,
    RingRiftError,
    TooManyRequests,
    Unauthorized,
    UpgradePending,
    VersionConflict,
)
from .own_sockets import open_own
from .resolver import Resolver
from .settings import Settings
from .suspension import tell_worker
from .tokens import is_revoked
from .values import encode

Request = Callable[..., Awaitable[Any]]
Response = aiohttp.ClientResponse | http.client.HTTPResponse

log = logging.getLogger("ringrift")

# The agent itself holds a request for up to 8 s while leaders change.
ANSWER_SECONDS = 12.0
_CONNECT_SECONDS = 2.0
# Below the 75 s after which an agent closes a connection that is idle.
_IDLE_SECONDS = 45.0
_LONGEST_PAUSE = 2.0
_WARN_AGAIN_SECONDS = 300.0
# Agents remember the last 20,000 or so idempotency keys. Even a busy cluster needs longer than this for as many.
_REMEMBERED_SECONDS = 2.0

# Agents read a few bodies of this size at a time. More would only wait there, or share a slow link until all time out.
_LARGE_BYTES = 128 << 10
_LARGE_AT_ONCE = 4
_LONGEST_LARGE_PAUSE = 16.0

# A proxy refuses the size of a request with these, and would do so again.
_TOO_LARGE = (413, 414, 431)

_TRANSIENT = (AgentUnreachable, NoQuorum, NotReady, OutcomeUnknown, Overloaded, TooManyRequests)


async def _close_with_loop(session: aiohttp.ClientSession, resolver: Resolver) -> AsyncIterator[None]:
    """An event loop closes its suspended generators before it ends."""
    try:
        async with session:
            yield
    finally:
        await resolver.close()


def _new_socket(address: aiohttp.AddrInfoType) -> socket.socket:
    return open_own(lambda: socket.socket(*address[:3]))


@functools.cache
def warn_once(message: str) -> None:
    """Says something that stays true for as long as this process runs."""
    log.warning(message)


def is_from_proxy(error: BaseException) -> bool:
    """Whether a proxy has answered for an agent that it cannot reach at the moment. Its answer has no code of ours."""
    return type(error) is ApiError and (
        error.status in (408, 429, 502, 503, 504) or (error.status >= 500 and has_no_code(error))
    )


def with_token(headers: Mapping[str, str], token: str | None) -> Mapping[str, str]:
    return {**headers, "Authorization": f"Bearer {token}"} if token else headers


def segment(text: str) -> str:
    """A name as part of a path."""
    return quote(text, safe="")


def path_of_key(key: str) -> str:
    return f"/kv/{quote(key, safe='/')}"


class Transport:
    """Speaks to the agents of one cluster. Each event loop gets its own connections.

    :ivar workers: how many workers are running with it
    :ivar outlasts_proxies: an agent has answered or a worker runs, so any answer that is not an agent's counts as an outage
    """

    def __init__(self, settings: Settings, tls: ssl.SSLContext | None = None, outlasts_proxies: bool = False) -> None:
        self.settings = settings
        self.tls = tls
        self._sessions: dict[asyncio.AbstractEventLoop, tuple[aiohttp.ClientSession, AsyncIterator[None]]] = {}
        self.endpoints = Endpoints(settings)
        self.workers = 0
        self.outlasts_proxies = outlasts_proxies
        self._large_bodies: weakref.WeakValueDictionary[object, asyncio.Semaphore] = weakref.WeakValueDictionary()
        self._close_wanted = False
        self.parse_float: Callable[[str], float] = float

    def __reduce__(self) -> tuple[Any, ...]:
        return Transport, (self.settings, self.tls)

    def anonymous(self) -> Transport:
        """A view that sends no token. It shares this transport's connections, so it needs no `close`."""
        view = Transport(self.settings, self.tls, self.outlasts_proxies)
        view._sessions, view.endpoints = self._sessions, self.endpoints.anonymous()
        return view

    async def close(self) -> None:
        self._close_wanted = self.workers > 0
        if not self._close_wanted:
            self.endpoints.close()
            if opened := self._sessions.pop(asyncio.get_running_loop(), None):
                await anext(opened[1], None)

    @asynccontextmanager
    async def kept_open(self) -> AsyncIterator[None]:
        """Puts off `close` for a worker, which still has to report if one of its functions closes the client."""
        self.workers += 1
        try:
            yield
        finally:
            self.workers -= 1
            if self._close_wanted:
                await self.close()

    async def request(
        self,
        method: str,
        path: str,
        *,
        body: Any = None,
        query: Mapping[str, Any] | None = None,
        key: str | None = None,
        epoch: int | None = None,
        timeout: float | None = 30.0,
        answer_within: float = ANSWER_SECONDS,
        headers: Mapping[str, str] | None = None,
    ) -> Any:
        """The answer's JSON, after as many attempts as it takes.

        :param body: to be sent as JSON; bytes are sent as they are
        :param key: the Idempotency-Key under which a change is made once; "": repeating it does no harm
        :param timeout: seconds for which to go on trying; None: for ever
        :param answer_within: seconds that one attempt may take, beside what the request says itself that it waits
        :raises ApiError: the agent refuses, and to ask again would not help
        :raises AgentUnreachable: nobody answered in that time
        """
        headers = dict(headers or {})
        if method != "GET" and key != "":
            headers["Idempotency-Key"] = key or uuid.uuid4().hex
        if epoch is not None:
            headers["Ringrift-Epoch"] = str(epoch)
        data = body if isinstance(body, bytes) or body is None else encode(body)
        fields = body if isinstance(body, dict) else {}
        wait = float(fields.get("wait_ms", 0)) / 1000 or float(fields.get("wait_seconds", 0))
        wait = wait or float((query or {}).get("wait_seconds", 0))
        parameters = query and urlencode({name: value for name, value in query.items() if value is not None})
        target = f"{path}?{parameters}" if parameters else path

        clock = asyncio.get_running_loop().time
        until = None if timeout is None else clock() + timeout
        size = len(data or b"")
        failures = refused_sends = 0
        warn_at = -math.inf
        reason: RingRiftError | None = None
        may_repeat = True
        unsure_since = math.inf
        while True:
            began = clock()
            left = math.inf if until is None else max(0.05, until - clock())
            try:
                async with self._large_turn() if size > _LARGE_BYTES and until is None else nullcontext():
                    answer = await self._attempt(method, target, headers, data, min(wait + answer_within, left))
            except LimitExceeded as full:
                # If only the memory for keys is full, it goes without one.
                if "limit_bytes" in full.details or headers.pop("Idempotency-Key", None) is None:
                    raise
                may_repeat = False
                continue
            except VersionConflict as conflict:
                if clock() - unsure_since < _REMEMBERED_SECONDS:
                    raise
                raise OutcomeUnknown(
                    f"{method} {path} got no answer at first, and the key has changed since, perhaps through this "
                    "very request. Read the key before you change it again."
                ) from conflict
            except RingRiftError as error:
                is_unsure = self.is_outage(error) or isinstance(error, (AgentUnreachable, OutcomeUnknown))
                if is_unsure and not isinstance(error.__cause__, aiohttp.ClientConnectorError):
                    unsure_since = min(unsure_since, began)
                if not may_repeat and until is not None and is_unsure:
                    # It may have been done, and without its key it would be done again.
                    raise
                if not (is_unsure or isinstance(error, _TRANSIENT)) and (
                    until is not None or not self._may_pass(error)
                ):
                    tell_worker(error)
                    raise
                is_wasted = size > _LARGE_BYTES and isinstance(error, ApiError)
                refused_sends += is_wasted
                pause = (
                    _pause(0.25, refused_sends, _LONGEST_LARGE_PAUSE)
                    if is_wasted
                    else _pause(0.05, failures, _LONGEST_PAUSE)
                )
                timed_out = isinstance(error.__cause__, TimeoutError)
                if until is not None and clock() + pause >= until:
                    tell_worker(reason if reason is not None and timed_out else error)
                    if reason is not None and timed_out:
                        raise AgentUnreachable(f"{reason} The next attempt timed out.") from reason
                    raise
                reason = None if timed_out else error
                failures += 1
                if failures >= 5 and until is None and clock() >= warn_at:
                    warn_at = clock() + _WARN_AGAIN_SECONDS
                    log.warning("%s %s: %s. Retrying.", method, path, str(error).rstrip("."))
                await asyncio.sleep(pause)
            else:
                if failures >= 5 and until is None:
                    log.warning("%s %s: succeeded after retrying.", method, path)
                return answer

    def _large_turn(self) -> asyncio.Semaphore:
        return self._large_bodies.setdefault(asyncio.get_running_loop(), asyncio.Semaphore(_LARGE_AT_ONCE))

    async def stream(self, path: str, headers: Mapping[str, str], silence: float) -> aiohttp.ClientResponse:
        """An answer without end; to be closed by whoever asked.

        :param silence: seconds without a byte after which reading it fails
        """
        limits = aiohttp.ClientTimeout(total=None, sock_connect=_CONNECT_SECONDS, sock_read=silence)
        url = await self.endpoints.url()
        token = await self.endpoints.token()
        headers = with_token(headers, token)
        try:
            response = await (await self._open()).get(url + path, headers=headers, timeout=limits, **self._route())
            if response.status == 200 and response.content_type not in ("text/html", "application/json"):
                return response
            async with response:
                content = await response.read()
        except (TimeoutError, aiohttp.ClientError, OSError) as error:
            raise self._failed(url, _unreachable(self.endpoints.shown(url), error)) from error
        raise self._failed(url, self._refusal(response, content, url, token))

    def _route(self) -> dict[str, Any]:
        """Agents never redirect. Following a proxy's redirect would take its login page for the answer."""
        return {
            "server_hostname": self.settings.trust.server_name,
            "proxy": self.settings.proxy,
            "allow_redirects": False,
        }

    def _failed(self, url: str, error: RingRiftError) -> RingRiftError:
        """Has another agent asked next time, if the error may be this one's alone."""
        if isinstance(error, ApiError) and not has_no_code(error):
            self.outlasts_proxies = True
        if self.is_outlasted(error):
            self.endpoints.failed(url, error)
        return error

    def is_outlasted(self, error: RingRiftError) -> bool:
        """Whether a request without a time limit is repeated after this error."""
        return isinstance(error, _TRANSIENT) or self.is_outage(error) or self._may_pass(error)

    def is_outage(self, error: RingRiftError) -> bool:
        """Proxies report an outage with any status: 404 without a ready pod, or 200 with a maintenance page."""
        is_foreign = isinstance(error, ApiError) and has_no_code(error) and error.status not in _TOO_LARGE
        return is_from_proxy(error) or (is_foreign and self.outlasts_proxies)

    async def _open(self) -> aiohttp.ClientSession:
        loop = asyncio.get_running_loop()
        if loop not in self._sessions or self._sessions[loop][0].closed:
            for ended in [other for other in self._sessions.copy() if other.is_closed()]:
                self._sessions.pop(ended, None)
            tls = self.tls or self.settings.trust.context()
            resolver = Resolver()
            connector = aiohttp.TCPConnector(
                limit=0, keepalive_timeout=_IDLE_SECONDS, ssl=tls or True, resolver=resolver, socket_factory=_new_socket
            )
            session = aiohttp.ClientSession(
                connector=connector,
                cookie_jar=aiohttp.DummyCookieJar(),
                headers={"Content-Type": "application/json"},
                response_class=ClaimAwareResponse,
            )
            # aiohttp would repeat PUT and DELETE by itself, even those that have no Idempotency-Key.
            session._retry_connection = False
            await anext(closing := _close_with_loop(session, resolver))
            self._sessions[loop] = session, closing
        return self._sessions[loop][0]

    async def _attempt(
        self, method: str, target: str, headers: dict[str, str], data: bytes | None, within: float
    ) -> Any:
        url = await self.endpoints.url()
        token = await self.endpoints.token()
        sent = with_token(headers, token)
        limits = aiohttp.ClientTimeout(total=within, sock_connect=_CONNECT_SECONDS)
        try:
            async with (await self._open()).request(
                method,
                yarl.URL(url + target, encoded=True),
                data=data,
                headers=sent,
                timeout=limits,
                **self._route(),
            ) as response:
                content = await response.read()
        except (TimeoutError, aiohttp.ClientError, OSError) as error:
            raise self._failed(url, _unreachable(self.endpoints.shown(url), error)) from error
        if response.status == 401 and await self.endpoints.has_newer_token(token):
            return await self._attempt(method, target, headers, data, within)
        return self.read_answer(url, target, token, response, content)

    def read_answer(self, url: str, target: str, token: str | None, response: Response, content: bytes) -> Any:
        """Returns the JSON of an agent's successful answer, and raises the error for any other."""
        document = self._document(content)
        if response.status >= 300 or not is_agents(target, document):
            raise self._failed(url, self._refusal(response, content, url, token))
        self.outlasts_proxies = True
        return document

    def _document(self, content: bytes) -> Any:
        """None if an answer is not JSON, such as a proxy's error page."""
        try:
            return json.loads(content, parse_float=self.parse_float)
        except ValueError:
            return None

    def _may_pass(self, error: RingRiftError) -> bool:
        """Whether somebody may do something about it while this process runs."""
        if isinstance(error, Unauthorized):
            return self.endpoints.token_may_change and not is_revoked(error)
        return isinstance(error, (RaftDisabled, UpgradePending))

    def _refusal(self, response: Response, content: bytes, url: str, token: str | None) -> ApiError:
        """The error for an answer, which also says what to do about it here."""
        # An agent never sends an error with the status of a success.
        error = ApiError.of(response.status, self._document(content) if response.status >= 400 else None)
        hint = ""
        if has_no_code(error):
            hint = f" {self.endpoints.shown(url)} answered with {quoted(content, response.headers.get('Location'))}."
        elif isinstance(error, Unauthorized) and error.details.get("reason") == "no_credential":
            pass  # No token would help, and the agent has said what does.
        elif isinstance(error, Unauthorized) and token:
            hint = f" The token that was sent to {self.endpoints.shown(url)} comes from {self.endpoints.token_source}."
        elif isinstance(error, Unauthorized) and self.settings.credential.file is not None:
            hint = f" No token was sent, because {self.endpoints.token_source} is empty."
        elif isinstance(error, Unauthorized):
            hint = " No token was sent: set RINGRIFT_CLUSTER_AUTH_TOKEN, or RINGRIFT_CLUSTER_AUTH_TOKEN_FILE to a file that contains it."
        elif isinstance(error, RaftDisabled):
            hint = (
                " Keys, work and locks need stage 3 or 4 (spec.stage of the RingRiftCluster), and spec.consensus.mode"
                " must not be bully. Existing keys, work and locks are suspended until then."
            )
        elif isinstance(error, NoQuorum):
            hint = " A majority of the cluster's voters must be running and able to reach each other; `ringrift status` shows them."
        if hint:
            error.args = (f"{error}{hint}",)
        return error


def _pause(first: float, doublings: int, longest: float) -> float:
    return random.uniform(0.5, 1) * min(longest, math.ldexp(first, min(doublings, 10)))


def _unreachable(url: str, error: BaseException) -> AgentUnreachable:
    cause = error.__cause__ if isinstance(error, aiohttp.ClientError) and error.__cause__ is not None else error
    if isinstance(cause, ssl.SSLCertVerificationError):
        return AgentUnreachable(
            f"The certificate of {url} is not trusted ({cause.verify_message}): "
            "set RINGRIFT_CA_FILE or SSL_CERT_FILE to a file with its CA, or pass Client(tls=...)."
        )
    if isinstance(cause, ssl.SSLError):
        return AgentUnreachable(f"TLS with {url} failed ({cause.reason or cause}): check the scheme of RINGRIFT_URL.")
    # The resolver's error numbers are not the system's.
    if isinstance(cause, socket.gaierror):
        reason = cause.strerror
    elif isinstance(error, aiohttp.ClientHttpProxyError):
        reason = f"the proxy returned HTTP {error.status}"
    elif isinstance(error, OSError) and error.errno:
        reason = os.strerror(error.errno)
    else:
        reason = str(error) or "timed out"
    return AgentUnreachable(
        f"Cannot reach an agent at {url} ({reason}): start one there, or set RINGRIFT_URL to a running agent."
    )
