"""An orderly stop costs no attempt."""

import asyncio
import re
import signal
import threading
import urllib.request
from pathlib import Path

import pytest

import ringrift

from .agents import TOKEN, Cluster, until
from .programs import Programs, given_back, working

UNTIL_STOPPING = """
def job(work):
    if work.last_progress:
        return work.last_progress
    mark("began")
    while not work.stopping:
        time.sleep(0.01)
    work.progress({"epoch": 7})
    """


@pytest.mark.parametrize("isolate", [False, True], ids=["thread", "isolated"])
@pytest.mark.parametrize(
    "then", ["raise ringrift.Retry(after=60)", "time.sleep(600)", "return 15"], ids=["retry", "too-slow", "return"]
)
def test_work_that_is_given_back_returns_at_once_with_its_progress(
    client: ringrift.Client, programs: Programs, work_type: str, then: str, isolate: bool
) -> None:
    grace = 2 if "sleep" in then else 60
    worker = programs.worker(UNTIL_STOPPING + then, isolate=isolate, options=f"grace={grace}")
    item = client.work.submit(work_type, max_attempts=1, retry_seconds=3600)
    programs.marked("began")
    until("its start", lambda: client.work.get(item.work_id).status == "running")

    worker.terminate()

    assert worker.wait(60) == 0
    given_back(client, item.work_id)
    client.worker(work_type)(lambda work: work.last_progress)
    with working(client):
        assert client.work.wait(item.work_id, 60).result == {"epoch": 7}


@pytest.mark.parametrize(
    ("isolate", "number"), [(False, signal.SIGHUP), (True, signal.SIGTERM)], ids=["thread", "isolated"]
)
def test_work_may_finish_in_the_grace_period(
    client: ringrift.Client, programs: Programs, work_type: str, isolate: bool, number: int
) -> None:
    not_under_nohup = "signal.signal(signal.SIGHUP, signal.SIG_DFL)"
    worker = programs.worker(not_under_nohup + UNTIL_STOPPING + "work.finished(); return 'finished'", isolate=isolate)
    item, later = client.work.submit(work_type), client.work.submit(work_type)
    programs.marked("began")
    until("its start", lambda: client.work.get(item.work_id).status == "running")

    worker.send_signal(number)

    assert worker.wait(60) == 0
    assert client.work.get(item.work_id).result == "finished"
    assert client.work.get(later.work_id).last_attempt == 0


@pytest.mark.parametrize("isolate", [False, True], ids=["thread", "isolated"])
def test_a_jobs_own_error_counts_during_a_shutdown(client, programs, work_type, isolate):
    worker = programs.worker(UNTIL_STOPPING + "raise KeyError('card')", isolate=isolate)
    item = client.work.submit(work_type, max_attempts=1)
    programs.marked("began")

    worker.terminate()

    assert worker.wait(60) == 0
    with pytest.raises(ringrift.WorkFailed, match="KeyError: 'card'"):
        _ = client.work.get(item.work_id).result


@pytest.mark.parametrize(("kind", "isolate"), [("def", False), ("def", True), ("async def", False)])
def test_a_second_ctrl_c_stops_at_once(
    client: ringrift.Client, programs: Programs, work_type: str, kind: str, isolate: bool
) -> None:
    source = f"""
        {kind} job(work):
            assert not work.stopping
            mark("began")
            while not work.stopping:
                time.sleep(0.01)
            mark("told")
            time.sleep(600)
    """
    worker = programs.worker(source, isolate=isolate, options="grace=600")
    item = client.work.submit(work_type, max_attempts=1)
    programs.marked("began")

    worker.send_signal(signal.SIGINT)
    programs.marked("told")
    worker.send_signal(signal.SIGINT)

    worker.wait(60)
    given_back(client, item.work_id)
    assert kind == "async def" or f"for work {item.work_id}; Ctrl-C" in worker.output()


def test_a_worker_that_waits_ends_at_once(environment: dict[str, str], programs: Programs) -> None:
    worker = programs.worker("job = print")
    worker.logged("Waiting for work")

    worker.terminate()

    assert worker.wait(15) == 0  # Its claim would have waited for 20 s.


@pytest.mark.agents
def test_work_goes_on_while_its_agent_restarts(tmp_path: Path) -> None:
    began, killed, restarted = threading.Event(), threading.Event(), threading.Event()

    with Cluster(tmp_path, 1).running() as cluster, ringrift.Client(cluster.urls, token=TOKEN) as client:

        @client.worker("steady")
        def steady(work: ringrift.Work) -> int:
            began.set()
            killed.wait(120)
            work.progress("while the agent is down")
            # A read gives up after 30 s, and on a busy machine the restart can take longer.
            restarted.wait(120)
            until("a heartbeat", lambda: client.work.get(work.id).progress, 120)
            return work.attempt

        with working(client):
            item = client.work.submit("steady", max_attempts=1, heartbeat_seconds=120)
            assert began.wait(60)
            cluster.agents[0].kill()
            killed.set()
            cluster.agents[0].start()
            cluster.leader()
            restarted.set()
            assert client.work.wait(item.work_id, 60).result == 1


@pytest.mark.agents
@pytest.mark.long
def test_work_that_is_granted_while_its_worker_stops_returns_at_no_cost(tmp_path):
    def claim_waits():
        with urllib.request.urlopen(f"{cluster.urls}/metrics") as metrics:
            return re.search(rb"^ringrift_state_waiting\S* [1-9]", metrics.read(), re.MULTILINE)

    async def submit_during_a_stop(turns):
        async with ringrift.AsyncClient(cluster.urls, token=TOKEN) as stopping:
            stopping.worker(f"job-{turns}")(lambda work: None)
            async with stopping.start_worker():
                await asyncio.to_thread(until, "a waiting claim", claim_waits)
                stopping.stop()
                for _ in range(turns):
                    await asyncio.sleep(0)
                # These calls block the event loop, so the agent's answer arrives in exactly this turn of the stop.
                item = client.work.submit(f"job-{turns}", heartbeat_seconds=600)
                until("the end of its wait", lambda: not claim_waits())
                return item.work_id

    # The metric would also count the requests of other tests, so this has an agent of its own.
    with Cluster(tmp_path, 1).running() as cluster, ringrift.Client(cluster.urls, token=TOKEN) as client:
        ids = [asyncio.run(submit_during_a_stop(turns)) for turns in range(10)]
        until("their return", lambda: all(client.work.get(one).status == "pending" for one in ids), 30)
        items = [client.work.get(one) for one in ids]

    assert {item.attempts for item in items} == {0}
    assert {item.last_attempt for item in items} == {0, 1}, "the stop must come after some grants, and before others"
