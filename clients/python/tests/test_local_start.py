"""The local mode when its first roll-out is rolled back."""

import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

import ringrift

from .test_local import Local
from .test_local import installed as installed

pytestmark = [pytest.mark.long, pytest.mark.agents]

SWIM_PORT_OFFSET = 10


@pytest.fixture
def blocked(installed: Path, tmp_path: Path) -> Iterator[tuple[Local, socket.socket]]:
    """The addresses are printed before any agent starts, which leaves time to occupy a SWIM port."""
    local = Local(installed, tmp_path / "local.log", ("--replicas", "3"), subprocess.DEVNULL)
    try:
        with socket.socket(type=socket.SOCK_DGRAM) as blocker:
            blocker.bind(("127.0.0.1", int(local.printed(r"RINGRIFT_URL=\S+:(\d+)\n")) + SWIM_PORT_OFFSET))
            yield local, blocker
    finally:
        local.kill()
        local.wait()
        print(local.output())


def test_it_tries_again_and_is_ready_only_with_a_queue(blocked: tuple[Local, socket.socket]) -> None:
    local, blocker = blocked
    local.printed("RolledBack")
    blocker.close()

    local.printed(r"Ready\.")

    with ringrift.Client(local.printed(r"RINGRIFT_URL=(\S+)")) as client:
        client.kv.put("key", 7)
        assert client.kv.get("key") == 7


def test_it_fails_if_every_attempt_is_rolled_back(blocked: tuple[Local, socket.socket]) -> None:
    local, _ = blocked

    assert local.wait(400) == 1
    assert "stage 4 was not reached in 3 attempts" in local.output()
    assert "Ready." not in local.output()
