"""The manual's programs that hold a lock for each of their shards."""

import re
import signal
import sys
import time
from pathlib import Path

import pytest

from .agents import TOKEN, Agent, Cluster, until
from .manual import shards_example
from .programs import Program, Programs, java_command
from .test_lead_stages import change_stage

pytestmark = pytest.mark.agents

SHARDS = 64


class Steps:
    """The output that all programs append to one file, in the order in which a store would get it."""

    def __init__(self, file: Path) -> None:
        self.file = file
        file.touch()

    def read(self, offset: int = 0) -> list[tuple[int, int]]:
        found = re.findall(rb"shard (\d+), token (\d+)\.", self.file.read_bytes()[offset:])
        return [(int(shard), int(token)) for shard, token in found]

    def of_next_second(self) -> list[tuple[int, int]]:
        offset = self.file.stat().st_size
        time.sleep(1)
        return self.read(offset)

    def all_go_on(self, within: float = 90) -> None:
        offset, began = self.file.stat().st_size, time.monotonic()
        until("a step of each shard", lambda: len(dict(self.read(offset))) == SHARDS, within)
        print(f"All shards go on after {time.monotonic() - began:.2f} s of {within} s.")

    def settle(self) -> None:
        """Waits until all shards have gone on for a second without moving."""

        def is_calm() -> bool:
            return len(set(steps := self.of_next_second())) == len(dict(steps)) == SHARDS

        until("settled owners", is_calm, 90)


@pytest.mark.parametrize("is_timed", [False, pytest.param(True, marks=pytest.mark.alone)])
@pytest.mark.long
def test_shards_resume_and_no_former_owner_works_on(programs: Programs, tmp_path: Path, is_timed: bool) -> None:
    steps = Steps(tmp_path / "steps")
    commands = {
        "python": [sys.executable, "-c", shards_example("peers.md", "python")],
        "java": java_command(shards_example("java.md", "java"), tmp_path),
    }

    def start(agent: Agent, language: str) -> Program:
        appending = ["sh", "-c", f'exec "$@" >>"{steps.file}"', "sh", *commands[language]]
        program = programs.start(*appending, RINGRIFT_URL=agent.url, RINGRIFT_CLUSTER_AUTH_TOKEN=TOKEN)
        until("the peer", lambda: {"node_id": agent.node, "host": "127.0.0.1"} in agent.get("/peers")["peers"])
        return program

    with Cluster(tmp_path, 3, profile="default" if is_timed else "throttled").running() as cluster:
        *staying, changing = cluster.agents
        start(staying[0], "python")
        start(staying[1], "java")
        for language in commands:
            for ending, seconds in ((signal.SIGTERM, 2), (signal.SIGKILL, 10)):
                program = start(changing, language)
                steps.settle()
                program.send_signal(ending)
                began = time.monotonic()
                program.wait(60)
                steps.all_go_on(seconds - (time.monotonic() - began) if is_timed else 90)
                # On a busy machine a request can miss the programs' limit of 1 s, which only pauses its shard.
                output = program.output() if is_timed else re.sub(r"Shard \d+ pauses: .*", "", program.output())
                assert not re.search("Exception|Traceback", output)

        change_stage(cluster, 0)
        until("the end of all work", lambda: not steps.of_next_second())
        for stage in (2, 3, 4):
            change_stage(cluster, stage)
        steps.all_go_on()

    highest: dict[int, int] = {}
    for shard, token in steps.read():
        assert token >= highest.get(shard, 0), f"a former owner has worked on shard {shard}"
        highest[shard] = token
