"""What `peers()` makes of answers that no real agent gives on demand."""

import json
import queue
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest

import ringrift
import ringrift.testing
from ringrift import Client, Member, Peer


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: ScriptedAgent

    def do_POST(self) -> None:
        self.server.credentials.add(self.headers["Authorization"])
        answer: queue.Queue[tuple[int, Any]] = queue.Queue()
        self.server.requests.put((json.loads(self.rfile.read(int(self.headers["Content-Length"]))), answer))
        status, document = answer.get()
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body := json.dumps(document).encode())))
        self.end_headers()
        self.wfile.write(body)


class ScriptedAgent(ThreadingHTTPServer):
    """Holds each request until the test answers it."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.credentials: set[str | None] = set()
        self.requests: queue.Queue[tuple[Any, queue.Queue[tuple[int, Any]]]] = queue.Queue()

    def answer(self, status: int, document: Any) -> Any:
        request, answer = self.requests.get(timeout=30)
        answer.put((status, document))
        return request

    def lists(self, names: str, timeout: float = 60) -> Any:
        peers = [{"node_id": name, "host": "h"} for name in names]
        return self.answer(200, {"node_id": "a", "version": names, "peers": peers, "timeout_seconds": timeout})


@pytest.fixture
def agent() -> Iterator[ScriptedAgent]:
    with ScriptedAgent() as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


@pytest.fixture
def lists(agent: ScriptedAgent) -> Iterator[Iterator[list[Peer]]]:
    with Client(agent.url, token="secret") as client:
        # A list that never comes would otherwise hang the test.
        watchdog = threading.Timer(50, client.close)
        watchdog.daemon = True
        watchdog.start()
        threading.Thread(target=agent.lists, args=("ab",)).start()
        peers = client.peers()
        assert next(peers) == [Peer("a", "h", is_self=True), Peer("b", "h")]
        yield peers
        watchdog.cancel()


def test_a_slow_reader_stays_a_peer_and_gets_the_newest_list(agent: ScriptedAgent, lists: Iterator[list[Peer]]) -> None:
    requests = [agent.lists(names) for names in ("a", "abc", "abc")]

    assert [request["version"] for request in requests] == ["ab", "a", "abc"]
    assert len({request["follower"] for request in requests}) == 1
    assert all(request["until_disconnect"] for request in requests)
    assert agent.credentials == {"Bearer secret"}
    assert len(next(lists)) == 3


def test_a_silent_agent_empties_the_list_until_it_answers(agent: ScriptedAgent, lists: Iterator[list[Peer]]) -> None:
    agent.lists("ab", timeout=1.5)
    agent.requests.get(timeout=30)
    assert next(lists) == []

    agent.answer(503, {"code": "OVERLOADED", "error": "No."})
    assert "version" not in agent.lists("ab")
    assert len(next(lists)) == 2


@pytest.mark.parametrize(
    ("status", "code", "raised"),
    [
        (403, "FORBIDDEN", ringrift.Forbidden),
        (404, "NOT_FOUND", ringrift.NotFound),
        (401, "UNAUTHORIZED", ringrift.Unauthorized),
    ],
)
def test_a_refusal_is_raised_after_an_empty_list(
    agent: ScriptedAgent, lists: Iterator[list[Peer]], status: int, code: str, raised: type[Exception]
) -> None:
    agent.answer(status, {"code": code, "error": "No."})

    assert next(lists) == []
    with pytest.raises(raised):
        next(lists)


@pytest.mark.parametrize(
    ("status", "document"), [(429, {"code": "TOO_MANY_REQUESTS"}), (401, {"code": "UNAUTHORIZED"}), (404, "no route")]
)
def test_what_a_worker_outlasts_only_empties_the_list(
    agent: ScriptedAgent, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, status: int, document: Any
) -> None:
    (token := tmp_path / "token").write_text("secret")
    monkeypatch.setenv("RINGRIFT_CLUSTER_AUTH_TOKEN_FILE", str(token))
    threading.Thread(target=agent.answer, args=(status, document)).start()
    with Client(agent.url) as client:
        assert next(lists := client.peers()) == []
        agent.lists("ab")
        assert len(next(lists)) == 2


def test_a_port_forward_makes_no_pod_a_peer() -> None:
    with pytest.raises(ringrift.ConfigurationError, match="own pod"):
        ringrift.AsyncClient("kube://team/demo").peers()


def test_a_function_under_test_is_the_only_peer(agent: ScriptedAgent) -> None:
    job = ringrift.testing.run(lambda _: [peer.is_self for peers in Client(agent.url).peers() for peer in peers])

    assert job.result == [True]
    assert ringrift.testing.run(lambda _: len(Client(agent.url).current_peers())).result == 1


def test_the_pool_does_not_change_which_members_are_equal() -> None:
    assert {Member("a", "ALIVE", pool="gpu")} == {Member("a", "ALIVE")}
