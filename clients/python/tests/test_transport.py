"""What a client makes of answers that no real agent gives on demand."""

import json
import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import aiohttp
import pytest

import ringrift
from ringrift.transport import _unreachable

from .programs import Command


@contextmanager
def answering(*answers: tuple[int, Any]) -> Iterator[tuple[str, list[str | None]]]:
    """An agent that gives these answers in turn; its address, and the Idempotency-Key of each request."""
    left, keys = list(answers), []

    class Handler(BaseHTTPRequestHandler):
        def do_PUT(self) -> None:
            self.rfile.read(int(self.headers["Content-Length"] or 0))
            keys.append(self.headers["Idempotency-Key"])
            status, document = left.pop(0)
            if status < 0:
                self.rfile.read()
            if status <= 0:
                return
            body = document if isinstance(document, bytes) else json.dumps(document).encode()
            self.send_response(status)
            if status == 302:
                self.send_header("Location", "/login?secret=1")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def do_GET(self) -> None:
            self.do_PUT()

        def log_message(self, format: str, *args: Any) -> None:
            pass

    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        yield f"http://127.0.0.1:{server.server_port}", keys
    finally:
        server.shutdown()
        server.server_close()


def refusal(status: int, code: str) -> tuple[int, dict[str, Any]]:
    return status, {"code": code, "error": "made up", "details": {}}


FULL = refusal(507, "LIMIT_EXCEEDED")
HANGS_UP: tuple[int, dict[str, Any]] = (0, {})
SILENT: tuple[int, dict[str, Any]] = (-1, {})
WRITTEN = (200, {"key": "a", "version": 3})


def test_what_goes_without_a_key_is_not_repeated_where_it_may_have_taken_effect() -> None:
    """An agent refuses new keys while its memory for them is full. Without one nobody can tell a repeat from a second change."""
    unknown = refusal(504, "OUTCOME_UNKNOWN")
    with answering(FULL, refusal(503, "OVERLOADED"), WRITTEN, FULL, unknown) as (url, keys):
        with ringrift.Client(url, token="t") as client:
            assert client.kv.put("a", 1) == 3
            assert [key is not None for key in keys] == [True, False, False]
            with pytest.raises(ringrift.OutcomeUnknown):
                client.kv.put("a", 1)
        assert len(keys) == 5


def test_the_http_library_does_not_repeat_it_either() -> None:
    with answering(FULL, HANGS_UP, WRITTEN) as (url, keys), ringrift.Client(url, token="t") as client:
        with pytest.raises(ringrift.AgentUnreachable):
            client.kv.put("a", 1)
        assert len(keys) == 2


NO_UPSTREAM = (503, b"<html>no healthy upstream \xff</html>")


def test_a_call_outlasts_the_errors_of_a_proxy() -> None:
    with answering((502, {}), NO_UPSTREAM, WRITTEN) as (url, keys), ringrift.Client(url, token="t") as client:
        assert client.kv.put("a", 1) == 3
        assert len(set(keys)) == 1


@pytest.mark.parametrize(
    "page",
    [
        (404, b"404 page not found"),
        (403, b"<html>"),
        (200, b"<html>"),
        (200, {"status": "ok", "version": 1}),
        (302, b""),
        (500, {"code": 13, "message": "no upstream"}),
    ],
    ids=lambda page: str(page[0]),
)
def test_whatever_a_proxy_says_is_outlasted_once_an_agent_has_answered(page: tuple[int, Any]) -> None:
    with answering(WRITTEN, page, WRITTEN) as (url, _), ringrift.Client(url, token="t") as client:
        assert [client.kv.put("a", 1), client.kv.put("a", 1)] == [3, 3]


def test_a_wrong_address_and_a_body_that_a_proxy_finds_too_large_are_not_waited_out() -> None:
    answers = (404, b""), (521, b""), WRITTEN, (413, b"")
    with answering(*answers) as (url, _), ringrift.Client(url, token="t") as client:
        with pytest.raises(ringrift.ApiError, match="is this a RingRift agent"):
            client.kv.put("a", 1)
        assert client.kv.put("a", 1) == 3
        with pytest.raises(ringrift.ApiError, match="HTTP 413"):
            client.kv.put("a", 1)


def test_changes_outlast_the_errors_of_a_proxy() -> None:
    event = (200, b'event: leader\ndata: {"leader": "n-0", "epoch": 2}\n\n')
    with answering(NO_UPSTREAM, event) as (url, _), ringrift.Client(url) as client:
        assert next(client.changes()) == ringrift.Leader("n-0", 2)


def test_a_failed_tls_handshake_is_named_as_such() -> None:
    with (
        answering() as (url, _),
        ringrift.Client(url.replace("http:", "https:")) as client,
        pytest.raises(ringrift.AgentUnreachable, match=r"TLS with https://.* failed"),
    ):
        client.request("GET", "/status", timeout=1)


def test_an_untrusted_certificate_is_named_as_such() -> None:
    cause = ssl.SSLCertVerificationError(1, "certificate verify failed")
    cause.verify_message = "self-signed certificate"
    error = aiohttp.ClientOSError(1, "")
    error.__cause__ = cause

    assert "is not trusted (self-signed certificate)" in str(_unreachable("https://agent", error))


def test_a_redirect_is_named_and_not_followed() -> None:
    with (
        answering((302, b""), WRITTEN) as (url, _),
        ringrift.Client(url) as client,
        pytest.raises(ringrift.ApiError, match="a redirect to '/login', which is not followed"),
    ):
        client.kv.get("a")


@pytest.mark.parametrize(
    ("first", "reason"), [(refusal(503, "NO_QUORUM"), "^made up A majority"), (HANGS_UP, "Server disconnected")]
)
def test_a_deadline_that_cuts_the_last_attempt_keeps_the_reason(first, reason) -> None:
    with (
        answering(first, SILENT) as (url, _),
        ringrift.Client(url) as client,
        pytest.raises(ringrift.AgentUnreachable, match=reason),
    ):
        client.request("GET", "/kv/a", timeout=1)


def test_an_empty_token_file_is_named(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "token").touch()
    monkeypatch.setenv("RINGRIFT_CLUSTER_AUTH_TOKEN_FILE", str(tmp_path / "token"))
    with (
        answering(refusal(401, "UNAUTHORIZED")) as (url, _),
        ringrift.Client(url) as client,
        pytest.raises(ringrift.Unauthorized, match=f"{tmp_path}/token is empty"),
    ):
        client.kv.put("a", 1)


def test_requests_go_through_the_proxy_of_the_variable(monkeypatch: pytest.MonkeyPatch) -> None:
    with answering(WRITTEN, (404, b"<b>No such host</b>")) as (proxy, _):
        monkeypatch.setenv("RINGRIFT_PROXY", proxy.replace("//", "//me:secret@"))
        with ringrift.Client("http://agent.invalid:8770") as client:
            assert client.kv.put("a", 1) == 3
        with ringrift.Client("http://agent.invalid:8770") as client, pytest.raises(ringrift.ApiError) as refused:
            client.kv.put("a", 1)
    assert str(refused.value).endswith(f"through RINGRIFT_PROXY={proxy} answered with 'No such host'.")


def test_the_page_is_not_offered_at_an_outside_port(command: Command) -> None:
    with answering(refusal(401, "UNAUTHORIZED")) as (url, _):
        assert "kube://" in command("--url", url, "ui", "--no-browser", status=2)


def test_what_needs_a_supervisor_names_wsl_on_windows(
    client: ringrift.Client, command: Command, monkeypatch: pytest.MonkeyPatch
) -> None:
    client.worker("never", isolate=True)(print)
    monkeypatch.setattr("ringrift.process.tree.sys", SimpleNamespace(platform="win32"))

    assert "WSL" in command("run", "never", "--", "true", status=2)
    with pytest.raises(ringrift.ConfigurationError, match=r"isolate=True .* WSL"):
        client.run()
