"""The recipe of docs/start/adopt.md, against real agents."""

import runpy
from pathlib import Path

import pytest

from .agents import Cluster, until

SAMPLE = Path(__file__).parents[3] / "samples/adopt/scheduler.py"


@pytest.mark.agents
@pytest.mark.long
def test_waits_for_its_agent_to_join_and_asks_it_to_tolerate_pauses(tmp_path: Path) -> None:
    ask_agent = runpy.run_path(str(SAMPLE))["ask_agent"]
    first, second = Cluster(tmp_path, 2, stage=0).agents
    try:
        first.start()
        until("an answer", lambda: first.get("/members"))
        assert ask_agent(first.url).peers == []

        second.start()
        until("both peers", lambda: sorted(ask_agent(first.url).peers) == [first.node, second.node])
        assert first.get("/status")["lead"]["unfenced"]
    finally:
        first.kill()
        second.kill()


@pytest.mark.agents
def test_believes_the_agent_of_a_cluster_of_one(tmp_path: Path) -> None:
    ask_agent = runpy.run_path(str(SAMPLE))["ask_agent"]
    with Cluster(tmp_path, 1, stage=0).running() as cluster:
        agent = cluster.leader()
        until("the only peer", lambda: ask_agent(agent.url).peers == [agent.node])
