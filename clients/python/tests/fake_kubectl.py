"""Stands in for kubectl: the namespace `default` has the cluster `worker`, whose two pods lead to one real agent.

Files in its directory set what it answers; the script `login` is its login plugin.
It notes each port-forward there as `forward-POD`, with its pid.
"""

import base64
import json
import os
import socket
import subprocess
import sys
import threading
from contextlib import suppress
from pathlib import Path


def permit(home: Path, verb: str, resource: str) -> None:
    if resource in (home / "forbidden").read_text().split():
        sys.exit(
            f'Error from server (Forbidden): x is forbidden: User "ada" cannot {verb} resource "{resource}" '
            'in API group "" in the namespace "default"'
        )


def pod(name: str, ready: bool) -> dict[str, object]:
    return {
        "metadata": {"name": name, "labels": {"ringrift.io/cluster": "worker"}},
        "spec": {"containers": [], "initContainers": [{"name": "ringrift-agent"}]},
        "status": {"initContainerStatuses": [{"name": "ringrift-agent", "ready": ready}]},
    }


def copy(source: socket.socket, target: socket.socket) -> None:
    with suppress(OSError):
        while data := source.recv(65_536):
            target.sendall(data)
        target.shutdown(socket.SHUT_WR)


def forward(home: Path, name: str) -> None:
    server = socket.create_server(("127.0.0.1", 0))
    (home / f"forward-{name}").write_text(str(os.getpid()))
    print(f"Forwarding from 127.0.0.1:{server.getsockname()[1]} -> 8770", flush=True)
    while True:
        near, far = server.accept()[0], socket.create_connection(("127.0.0.1", int((home / "port").read_text())))
        threading.Thread(target=copy, args=(near, far)).start()
        threading.Thread(target=copy, args=(far, near)).start()


def main(home: Path, arguments: list[str]) -> None:
    if arguments[0] == "config":
        print("laptop")
    elif (home / "login").exists() and subprocess.call(["sh", "login"], cwd=home) != 0:
        sys.exit("Unable to connect to the server: getting credentials: exec: executable sh failed with exit code 1")
    elif arguments[0] == "port-forward":
        permit(home, "create", "pods/portforward")
        forward(home, arguments[2].removeprefix("pod/"))
    elif arguments[1] == "secret":
        permit(home, "get", "secrets")
        print(json.dumps({"data": {"token": base64.b64encode((home / "token").read_bytes()).decode()}}))
    else:
        permit(home, "list", "pods")
        if "--namespace=default" in arguments and arguments[2].endswith(("=worker", "/cluster")):
            print(json.dumps({"items": [pod("worker-0", True), pod("worker-1", True), pod("worker-2", False)]}))


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2:])
