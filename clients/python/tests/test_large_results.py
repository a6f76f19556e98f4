"""Many large results and answers at once end no agent."""

import http.client
import json
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pytest

import ringrift

from .agents import TOKEN, Cluster, until
from .programs import Programs

SIZE = 900_000
SLOTS = 128
WORKER = f"""
all_running = threading.Barrier({SLOTS})

def job(work):
    all_running.wait()
    return [work.config["index"], "x" * {SIZE}]
"""


@pytest.fixture
def voters(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Cluster]:
    """Clients use one follower. Afterwards, all agents must be there, with the same leader."""
    monkeypatch.setenv("_JAVA_OPTIONS", "-Xmx128m -XX:NewRatio=7")
    with Cluster(tmp_path, 3, profile="steady").running() as running:
        leader = running.leader()
        epoch = leader.get("/leader")["epoch"]
        monkeypatch.setenv("RINGRIFT_URL", next(agent.url for agent in running.agents if agent is not leader))
        monkeypatch.setenv("RINGRIFT_CLUSTER_AUTH_TOKEN", TOKEN)
        yield running
        assert [(agent.get("/leader") or {}).get("epoch") for agent in running.agents] == [epoch] * 3


@pytest.mark.agents
@pytest.mark.long
@pytest.mark.alone
def test_all_results_of_a_map_arrive_through_one_follower(voters: Cluster, programs: Programs, work_type: str) -> None:
    programs.worker(WORKER, options=f"at_once={SLOTS}")
    with ringrift.Client() as client:
        results = client.work.map(work_type, [{"index": index} for index in range(SLOTS)])
        assert [(index, len(text)) for index, text in results] == [(index, SIZE) for index in range(SLOTS)]


@pytest.mark.agents
@pytest.mark.long
@pytest.mark.alone
def test_plain_http_clients_write_and_read_large_values_all_at_once(voters: Cluster) -> None:
    body = json.dumps({"value": "x" * SIZE}).encode()

    def ask(url: str, method: str, chunked: bool) -> bool:
        with closing(http.client.HTTPConnection(url.removeprefix("http://"), timeout=60)) as agent:
            content = None if method == "GET" else iter([body]) if chunked else body
            agent.request(method, "/kv/large", content, {"Authorization": f"Bearer {TOKEN}"})
            response = agent.getresponse()
            response.read()
            assert response.status in (200, 503, 504)
            return response.status == 200

    def insist(number: int, method: str) -> None:
        until("an answer", lambda: ask(voters.agents[number % 3].url, method, number % 2 == 0), 120)

    with ThreadPoolExecutor(SLOTS) as pool:
        for method in ("PUT", "GET"):
            list(pool.map(insist, range(SLOTS), [method] * SLOTS))
