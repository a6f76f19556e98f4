"""Leader functions and commands while the stage changes."""

import itertools
import re
from pathlib import Path

import pytest

import ringrift

from .agents import TOKEN, Cluster, modes, until
from .programs import RINGRIFT, Program, Programs

# It writes without a pause, so that requests are in flight when the epoch rises.
ASYNC = """
async def start(cluster):
    print("started", flush=True)
    first = cluster.with_epoch(cluster.epoch)
    while True:
        try:
            await cluster.kv.put("led", 1)
            await first.kv.put("led", 2)
            print("wrote", flush=True)
        except ringrift.RaftDisabled:
            await cluster.sleep(0.05)
        print(f"epoch {cluster.epoch}.", flush=True)
"""
SYNC = re.sub("async |await ", "", ASYNC)
SCRIPT = 'echo started; while sleep 0.5; do "$@" kv put led 3 && echo wrote; done'

_generations = itertools.count(1)


def change_stage(cluster: Cluster, stage: int) -> None:
    """At stage 2, Raft runs in shadow mode, as when the operator prepares stage 3."""
    body = {"generation": next(_generations), "keys": {**modes(stage), "RINGRIFT_RAFT_ENABLED": str(stage >= 2)}}
    for agent in cluster.agents:
        with ringrift.Client(agent.url, token=TOKEN) as client:
            client.request("PUT", "/config", body=body)

    def all_say(path: str, field: str, value: object) -> bool:
        return all((agent.get(path) or {}).get(field) == value for agent in cluster.agents)

    until("Raft", lambda: all_say("/raft/status", "raft_available", stage >= 2))
    until("the leader", lambda: all_say("/leader", "source", "raft" if stage > 2 else "bully"))


def writes_again(program: Program) -> None:
    before = program.output().count("wrote")
    until("another write", lambda: program.output().count("wrote") > before)


@pytest.mark.agents
@pytest.mark.parametrize(("size", "fenced"), [(1, False), pytest.param(3, True, marks=pytest.mark.long)])
def test_functions_and_commands_run_and_write_through_all_stages_and_back(
    programs: Programs, tmp_path: Path, size: int, fenced: bool
) -> None:
    with Cluster(tmp_path, size, stage=0).running() as cluster:
        leader = cluster.leader()
        # After a refusal, a client turns to the next address, so the followers get its writes too.
        pod = {"RINGRIFT_URL": f"{leader.url},{cluster.urls}", "RINGRIFT_CLUSTER_AUTH_TOKEN": TOKEN}
        lead = f"lead(start, grace=0, fenced={fenced})"
        functions = [
            programs.python(f"{SYNC}client.{lead}", **pod),
            programs.python(f"{ASYNC}asyncio.run(ringrift.AsyncClient().{lead})", **pod),
        ]
        option = "--fenced" if fenced else "--grace=0"
        command = programs.start(*RINGRIFT, "lead", option, "--", "sh", "-c", SCRIPT, "sh", *RINGRIFT, **pod)
        for program in (*functions, command):
            program.logged("started")

        for stage in (1, 2, 3, 4, 0, 1, 2, 3, 4):
            change_stage(cluster, stage)
            for function in functions:
                function.logged(f"epoch {leader.get('/leader')['epoch']}.")
            for program in (*functions, command):
                if stage == 4:
                    writes_again(program)
                assert re.findall("(?m)^started|Lost leadership|stale", program.output()) == ["started"]
