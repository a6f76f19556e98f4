"""Workers and submitters while the queue is switched off and on again, at three real agents."""

import time
from concurrent import futures

import pytest

import ringrift

from .agents import TOKEN, Cluster, until
from .limited_tokens import Tokens, send
from .programs import RINGRIFT, complete_next, given_back

STAGE_0 = {"RINGRIFT_MEMBERSHIP_MODE": "http", "RINGRIFT_CONSENSUS_MODE": "bully", "RINGRIFT_RAFT_ENABLED": "false"}
SHADOW = {"RINGRIFT_CONSENSUS_MODE": "bully", "RINGRIFT_RAFT_ENABLED": "true"}
TIMEOUT_SECONDS = 20

JOB = """
def job(work):
    print("first words", flush=True)
    while not os.path.exists("go"):
        time.sleep(0.02)
    print("last words", flush=True)
    return "done"
"""

USES_A_KEY = """
@client.worker("function")
def job(work):
    while not os.path.exists("suspended"):
        time.sleep(0.02)
    return client.kv.get("key")

client.run()
"""


@pytest.fixture
def cluster(tmp_path):
    with Cluster(tmp_path, 3, profile="steady").running() as running:
        yield running


def start_waiting(client, programs, ids):
    """A wait that begins during a suspension fails, so this returns once the command has printed a finished item."""
    client.work.submit("finished", work_id="early")
    complete_next(client, "finished", "test")
    command = programs.start(*RINGRIFT, "work", "wait", "--json", "early", *ids)
    command.logged('"early"')
    return command


@pytest.mark.parametrize(("off", "awaits_lease"), [(STAGE_0, False), (SHADOW, True)])
@pytest.mark.long
def test_a_suspension_costs_no_attempt_result_or_output(cluster, client, programs, work_type, off, awaits_lease):
    tokens = Tokens(cluster)
    workers = [
        programs.worker(JOB, RINGRIFT_NODE_ID="inline"),
        programs.worker(JOB, isolate=True, RINGRIFT_NODE_ID="isolated"),
        programs.worker(JOB, RINGRIFT_CLUSTER_AUTH_TOKEN=tokens.create("outside", "worker", work_type)),
    ]
    stopped = programs.start(*RINGRIFT, "run", "endless", "--grace", "1", "--", "sleep", "600")
    script = 'until [ -e suspended ]; do sleep 0.1; done; "$@" kv get key > "$RINGRIFT_WORK_RESULT_FILE"'
    workers += [
        programs.python(USES_A_KEY, RINGRIFT_NODE_ID="reader"),
        programs.start(*RINGRIFT, "run", "program", "--", "sh", "-c", script, "sh", *RINGRIFT),
    ]
    for worker in [*workers, stopped]:
        worker.logged("Waiting for work")
    client.kv.put("key", 7)
    readers = [client.work.submit(kind, max_attempts=1).work_id for kind in ("function", "program")]
    ids = ["a", "b", "c"]
    for work_id in ids:
        client.work.submit(work_type, work_id=work_id, max_attempts=1, timeout_seconds=TIMEOUT_SECONDS)
    client.work.submit("endless", work_id="orphan", max_attempts=1, heartbeat_seconds=15)
    client.work.submit("nobody", work_id="waiting")
    command = start_waiting(client, programs, ids)
    with futures.ThreadPoolExecutor() as pool:
        waiter = pool.submit(client.work.wait, "a", 300)
        until(
            "running jobs", lambda: all(client.work.get(one).status == "running" for one in [*ids, *readers, "orphan"])
        )
        assert client.work.wait("waiting", 3).status == "pending"
        assert send(cluster.agents[0].url, TOKEN, "GET /raft/suspended")[0] == 409

        tokens.configure(**off)
        (programs.directory / "go").touch()
        with pytest.raises(ringrift.RaftDisabled, match=r"consensus\.mode"):
            client.work.get("a")
        (programs.directory / "suspended").touch()
        stopped.terminate()
        time.sleep(TIMEOUT_SECONDS)  # Every timeout passes.
        stopped.wait(60)
        answers = [send(agent.url, TOKEN, "GET /raft/suspended")[1] for agent in cluster.agents]
        newest = max(answers, key=lambda answer: answer["applied_index"])
        assert (newest["empty"], newest["pending"], sum(node["held"] for node in newest["nodes"])) == (False, 1, 6)
        assert all(node["held_seconds"] >= TIMEOUT_SECONDS for node in newest["nodes"])

        tokens.configure()
        assert waiter.result(120).status == "completed"
    assert command.wait(60) == 0, command.output()
    assert "consensus.mode" in command.output()
    for work_id in ids:
        item = client.work.get(work_id)
        assert (item.status, item.result, item.attempts, item.interruptions) == ("completed", "done", 1, 0)
        until("the last output", lambda work_id=work_id: "last words" in client.work.logs(work_id))
    for work_id in readers:
        item = client.work.wait(work_id, 60)
        assert (item.result, item.history[0].outcome) == (7, "postponed")
    assert client.work.get("orphan").status != "failed"
    if awaits_lease:
        until("the orphan's return", lambda: client.work.get("orphan").status != "running", 120)
        given_back(client, "orphan")
