"""The client at agents of the last release, and that release's clients at this agent, as during an upgrade."""

import shutil
import threading
from pathlib import Path

import pytest

import ringrift

from .agents import RELEASED_JAR, TOKEN, Cluster, until
from .programs import Programs, java_command, working

pytestmark = pytest.mark.agents
needs_release = pytest.mark.skipif(RELEASED_JAR is None, reason="no released jar is named; hack/python does that")

# Clients send a result of this size in another way than a small one.
LARGE = 200_000
JAVA_PROGRAM = """
import io.ringrift.client.*;

void main() {
    RingRift client = RingRift.fromEnvironment();
    WorkQueue queue = client.work();
    try (Worker worker = client.worker().on("TYPE", work -> "x".repeat(LARGE)).start()) {
        WorkItem single = queue.await(queue.submit(NewWork.of("TYPE")).id(), Duration.ofMinutes(1));
        var sizes = queue.map("TYPE", List.of(Map.of(), Map.of())).map(result -> result.asText().length());
        IO.println(single.result().asText().length() + " " + sizes.toList());
    }
}
"""


def released_sources() -> Path:
    return Path(RELEASED_JAR).with_name("sources")


@needs_release
@pytest.mark.parametrize("size", [1, pytest.param(2, marks=pytest.mark.long)])
def test_work_locks_and_keys_at_a_released_agent(tmp_path: Path, size: int) -> None:
    """In a cluster of two, the first agent is this version's."""
    began = threading.Event()
    with (
        Cluster(tmp_path, size, [Path(RELEASED_JAR)], profile="throttled").running() as old,
        ringrift.Client(old.agents[-1].url, token=TOKEN) as client,
    ):

        @client.worker("old")
        def again(work: ringrift.Work) -> int:
            work.progress(work.attempt)
            if work.attempt == 1:
                raise ringrift.Retry(after=0)
            if work.config:
                began.set()
                until("the shutdown", lambda: work.stopping)
                raise ringrift.Retry
            return work.attempt

        @client.worker("late")
        def late(work: ringrift.Work) -> None:
            raise ringrift.Postpone("quota", after=86_400)

        client.worker("mixed")(lambda work: work.config["key"])

        with working(client), client.lock("old"):
            postponed = client.work.submit("late", max_attempts=1)
            until("the postponement", lambda: client.work.get(postponed.work_id).pending_reason == "postponed")
            mixed = [client.work.submit("mixed", config, retry_seconds=0) for config in ({}, {}, {"key": 1})]
            assert [client.work.wait(item.work_id, 60).status for item in mixed] == ["failed", "failed", "completed"]
            assert list(client.work.map("old", [{}, {}])) == [2, 2]
            interrupted = client.work.submit("old", {"waits": True})
            assert began.wait(60)

        client.kv.put("followed", 1)
        changes = client.kv.changes("followed")
        assert next(changes).value == 1
        client.kv.delete("followed")
        assert next(changes).version is None

        after = client.work.get(interrupted.work_id)
        assert (after.status, after.interruptions) == ("pending", 1)


@needs_release
def test_the_released_python_client_sweeps_at_this_agent(
    environment: dict[str, str], programs: Programs, work_type: str
) -> None:
    released = str(released_sources() / "clients/python/src")
    programs.worker(f"def job(work): return 'x' * {LARGE}", PYTHONPATH=released)
    reader = programs.python(
        f"assert ringrift.__file__.startswith({released!r})\n"
        f"assert len(client.work.wait(client.work.submit({work_type!r})).result) == {LARGE}\n"
        f"assert [len(text) for text in client.work.map({work_type!r}, [{{}}, {{}}])] == [{LARGE}] * 2",
        PYTHONPATH=released,
    )
    assert reader.wait(60) == 0


@needs_release
@pytest.mark.long
def test_the_released_java_client_sweeps_at_this_agent(
    environment: dict[str, str], programs: Programs, work_type: str
) -> None:
    # Java compiles the packages beside a source file, and prefers them to those on its class path.
    shutil.copytree(released_sources() / "clients/java/src/main/java/io", programs.directory / "io")
    source = JAVA_PROGRAM.replace("TYPE", work_type).replace("LARGE", str(LARGE))
    program = programs.start(*java_command(source, programs.directory))
    assert program.wait(120) == 0
    assert f"{LARGE} [{LARGE}, {LARGE}]" in program.output()
