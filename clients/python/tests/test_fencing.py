"""The manual's fencing example, against PostgreSQL."""

import os
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest

from .agents import TOKEN, Cluster, until
from .manual import blocks, fencing_example
from .programs import Programs

PG_CTL = shutil.which("pg_ctl") or max(Path("/usr/lib/postgresql").glob("*/bin/pg_ctl"), default=None)

pytestmark = [
    pytest.mark.long,
    pytest.mark.agents,
    pytest.mark.skipif(PG_CTL is None, reason="needs PostgreSQL: apt-get install postgresql"),
]


@pytest.fixture
def database(monkeypatch: pytest.MonkeyPatch) -> Iterator[psycopg.Connection]:
    """A server of the test's own, which listens only on a socket in its directory."""
    user = "nobody" if os.getuid() == 0 else None  # PostgreSQL refuses to run as root.
    for name in [name for name in os.environ if name.startswith("PG")]:
        monkeypatch.delenv(name)
    with tempfile.TemporaryDirectory() as home:

        def pg_ctl(*arguments: str) -> None:
            subprocess.run([str(PG_CTL), "-D", "data", *arguments], cwd=home, user=user, check=True)

        if user is not None:
            shutil.chown(home, user)
        monkeypatch.setenv("PGHOST", home)
        monkeypatch.setenv("PGUSER", "postgres")
        pg_ctl("init", "-o", "--no-sync --auth=trust --username=postgres")
        pg_ctl("start", "-o", f"-h '' -k {home}")
        try:
            with psycopg.connect(autocommit=True) as connection:
                yield connection
        finally:
            pg_ctl("stop", "-m", "immediate")


def test_the_database_rejects_a_leader_that_wakes_up_late(
    database: psycopg.Connection, programs: Programs, tmp_path: Path
) -> None:
    def epochs() -> list[int]:
        return [epoch for (epoch,) in database.execute("SELECT epoch FROM reports ORDER BY id")]

    database.execute(blocks("locks-and-leaders.md", "sql")[0])
    example = fencing_example()
    # A slow on_stop delays the interruption, so the old leader is sure to try another write.
    example = example.replace("lead(start,", "lead(start, lambda: time.sleep(60), grace=120,")
    with Cluster(tmp_path, 3).running() as three:
        running = {
            agent: programs.python(example, RINGRIFT_URL=agent.url, RINGRIFT_CLUSTER_AUTH_TOKEN=TOKEN)
            for agent in three.agents
        }
        until("a report", epochs)
        old = three.leader()
        running[old].send_signal(signal.SIGSTOP)
        old.kill()
        until("the successor's report", lambda: len(set(epochs())) > 1)

        running[old].send_signal(signal.SIGCONT)

        running[old].logged("The leader function raised an exception")
        written = epochs()
        assert written == sorted(written)
