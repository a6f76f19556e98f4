"""A worker behind a proxy that reports an outage in its own way."""

import http.client
import threading
from collections.abc import Iterator
from contextlib import closing, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest

import ringrift

from .agents import Cluster, until
from .programs import Programs


class Proxy(ThreadingHTTPServer):
    """While `is_down`, it answers 404 as Traefik does, and notes the last segment of each path in `refused`."""

    def __init__(self, upstream: str) -> None:
        super().__init__(("127.0.0.1", 0), Forwarder)
        self.upstream = upstream
        self.is_down = False
        self.refused: set[str] = set()


class Forwarder(BaseHTTPRequestHandler):
    server: Proxy

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"] or 0))
        status, answer = 404, b"404 page not found"
        if self.server.is_down:
            self.server.refused.add(self.path.rpartition("/")[2])
        else:
            with closing(http.client.HTTPConnection(self.server.upstream)) as agent:
                agent.request(self.command, self.path, body or None, dict(self.headers))
                response = agent.getresponse()
                status, answer = response.status, response.read()
        with suppress(ConnectionError):
            self.send_response(status)
            self.send_header("Content-Length", str(len(answer)))
            self.end_headers()
            self.wfile.write(answer)

    def do_GET(self) -> None:
        self.do_POST()

    def log_message(self, format: str, *args: Any) -> None:
        pass


@pytest.fixture
def proxy(cluster: Cluster) -> Iterator[Proxy]:
    with Proxy(cluster.urls.removeprefix("http://")) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


def test_a_job_that_ends_during_an_outage_keeps_its_result_and_its_output(
    client: ringrift.Client, programs: Programs, proxy: Proxy, work_type: str
) -> None:
    source = """
        def job(work):
            mark("begun")
            while not os.path.exists("down"):
                time.sleep(0.05)
            print("the last line")
            return 7
    """
    worker = programs.worker(source, RINGRIFT_URL=f"http://127.0.0.1:{proxy.server_port}")
    item = client.work.submit(work_type, max_attempts=1)
    programs.marked("begun")
    until("the start", lambda: client.work.get(item.work_id).status == "running")

    proxy.is_down = True
    (programs.directory / "down").touch()
    until("a refused result", lambda: "complete" in proxy.refused)
    proxy.is_down = False

    assert client.work.wait(item.work_id, 60).result == 7
    until("the output", lambda: "the last line" in client.work.logs(item.work_id))
    assert worker.poll() is None


def test_a_worker_that_starts_during_an_outage_says_what_it_hears_and_keeps_trying(
    client: ringrift.Client, programs: Programs, proxy: Proxy, work_type: str
) -> None:
    proxy.is_down = True
    worker = programs.worker("def job(work): return 7", RINGRIFT_URL=f"http://127.0.0.1:{proxy.server_port}")
    worker.logged("answered with '404 page not found'")
    proxy.is_down = False

    assert client.work.wait(client.work.submit(work_type).work_id, 60).result == 7
