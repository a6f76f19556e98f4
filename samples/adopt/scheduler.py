"""The service of docs/start/adopt.md. The variable ELECTION selects how it finds its peers and its leader."""

import json
import os
import signal
import socket
import sys
import threading
import time
import urllib.request
from collections.abc import Callable
from http.client import HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, NamedTuple

ME = socket.gethostname()
# Neither the peers nor the agent can be reached through an HTTP proxy.
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class View(NamedTuple):
    """What the service needs to know about its cluster."""

    peers: list[str]
    leading: bool
    source: str = ""
    epoch: int = 0


def get(url: str) -> Any:
    """Return the JSON at this URL, or None if the request fails."""
    try:
        with HTTP.open(url, timeout=1) as response:
            return json.load(response)
    except OSError, HTTPException:
        return None


def own_election() -> View:
    """Poll a fixed list of peers. The highest name that answers leads."""
    peers = [name for name in os.environ["PEERS"].split() if get(f"http://{name}.scheduler:8080")]
    return View(peers, leading=max(peers, default=None) == ME, source="own")


def ask_agent(agent: str = "http://127.0.0.1:8770") -> View:
    """Ask the sidecar. Without an answer, this pod must not lead."""
    ready = get(f"{agent}/health/ready")
    members = get(f"{agent}/members")
    leader = get(f"{agent}/leader?lead=true")
    if not members or not leader or (len(members["members"]) == 1 and not ready):
        return View([], leading=False)
    peers = [m["node_id"] for m in members["members"] if m["state"] in ("ALIVE", "SUSPECTED")]
    return View(peers, leading=leader["is_self"], source=leader["source"], epoch=leader["epoch"])


def no_election() -> View:
    """Never lead. This keeps the other two elections apart during a rolling update."""
    return View([], leading=False)


class Health(BaseHTTPRequestHandler):
    """Answers the peers' polls and the readiness probe."""

    def do_GET(self) -> None:
        """Report that this pod is alive."""
        self.send_response_only(200)
        self.end_headers()
        self.wfile.write(b'{"alive": true}')


def main() -> None:
    """Log this pod's role every second. A real leader would assign tasks to its peers here."""
    elections: dict[str, Callable[[], View]] = {"own": own_election, "agent": ask_agent, "none": no_election}
    elect = elections[os.environ["ELECTION"]]
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    threading.Thread(target=ThreadingHTTPServer(("", 8080), Health).serve_forever, daemon=True).start()
    while True:
        view = elect()
        role = f"leads {len(view.peers)} pods (election: {view.source}, epoch: {view.epoch})"
        print(ME, role if view.leading else "follows", flush=True)
        time.sleep(1)


if __name__ == "__main__":
    main()
