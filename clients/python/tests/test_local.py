"""The local mode, from the wheel that a release has."""

import json
import os
import re
import subprocess
import sys
import urllib.request
import zipfile
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

import ringrift
from ringrift.cli import main

from .agents import ROOT, until
from .programs import RINGRIFT, Programs, alive, all_end, process_state


class Local(subprocess.Popen[bytes]):
    def __init__(self, installed: Path, log: Path, options: tuple[str, ...], stdin: int) -> None:
        self._log = log
        environment = {**os.environ, "PYTHONPATH": f"{installed}{os.pathsep}{os.environ.get('PYTHONPATH', '')}"}
        environment["RINGRIFT_TLS_DIR"] = "/missing"  # An agent that inherited this would refuse to start.
        with log.open("wb") as file:
            command = [*RINGRIFT, "local", "--port", "0", *options]
            super().__init__(command, env=environment, stdin=stdin, stdout=file, stderr=file, bufsize=0)

    def output(self) -> str:
        return self._log.read_text()

    def printed(self, pattern: str, since: int = 0) -> str:
        def search() -> re.Match[str] | None:
            ended = self.poll() is not None
            found = re.search(pattern, self.output()[since:])
            assert found or not ended, f"it ended without printing {pattern}"
            return found

        found = until(pattern, search, 200)
        return found[found.lastindex or 0]

    def type(self, *commands: str) -> str:
        """Returns what the commands print."""
        since = len(self.output())
        self.stdin.write("\n".join([*commands, "help\n"]).encode())
        return self.printed(r"(?s)(.*)status, help, quit\n", since)

    def pids(self) -> list[int]:
        return [int(pid) for pid in re.findall(r"pid (\d+)", self.type("status"))]


@pytest.fixture(scope="session")
def installed(tmp_path_factory: pytest.TempPathFactory) -> Path:
    directory = tmp_path_factory.mktemp("local") / "site packages"
    options = ["--quiet", "--no-index", "--no-build-isolation", "--target", str(directory)]
    subprocess.run([sys.executable, "-m", "pip", "install", *options, str(ROOT / "clients/local")], check=True)
    return directory


@pytest.fixture
def start(installed: Path, tmp_path: Path) -> Iterator[Callable[..., Local]]:
    started: list[Local] = []

    def run(*options: str, stdin: int = subprocess.PIPE) -> Local:
        started.append(Local(installed, tmp_path / f"local-{len(started)}.log", options, stdin))
        started[-1].printed("status, help, quit\n")
        return started[-1]

    yield run
    for local in started:
        local.kill()
        local.wait()
        print(local.output())


@pytest.mark.agents
@pytest.mark.parametrize(
    "count", [pytest.param(100, marks=pytest.mark.smoke), pytest.param(10_000, marks=pytest.mark.long)]
)
def test_the_readmes_programs_run_as_written(start, programs: Programs, tmp_path: Path, count: int) -> None:
    local = start(stdin=subprocess.DEVNULL)
    url = local.printed(r"RINGRIFT_URL=(\S+)")
    readme = (ROOT / "README.md").read_text()
    blocks = re.findall(r"(?ms)^```python\n(.*?)^```$", readme)
    for name, call in {
        "leader.py": ".lead(",
        "peers.py": ".peers(",
        "worker.py": "client.run(",
        "sweep.py": ".work.map(",
    }.items():
        (tmp_path / name).write_text(next(block for block in blocks if call in block))

    programs.start(sys.executable, "worker.py", RINGRIFT_URL=url)
    leader = programs.start(sys.executable, "leader.py", RINGRIFT_URL=url)
    peer = programs.start(sys.executable, "peers.py", RINGRIFT_URL=url)
    sweep = programs.start(sys.executable, "-u", "sweep.py", RINGRIFT_URL=url)

    def results() -> list[int]:
        return [int(line) for line in re.findall(r"(?m)^(\d+)\n", sweep.output())]

    until("the results", lambda: sweep.poll() is not None or len(results()) >= count, 600)
    assert not sweep.poll()
    assert results()[:count] == [(n - 1) * n * (2 * n - 1) // 6 for n in range(count)]
    until("the leader", lambda: "leading in epoch" in leader.output())
    peer.logged("-0']")
    [(route, shown)] = re.findall(r"\$ curl -s localhost:8770(\S+).*\n(.*)", readme)
    with urllib.request.urlopen(url + route) as answer:
        assert json.loads(shown).keys() <= json.load(answer).keys()
    local.terminate()
    local.wait(60)
    assert not Path(local.printed(r"State +(.*) \(removed")).exists()


@pytest.mark.agents
@pytest.mark.long
def test_make_worker_and_make_sweep_run_from_the_clone(programs: Programs, tmp_path: Path) -> None:
    example = str(ROOT / "hack/example")
    (tmp_path / "my sweep.py").write_text(
        "import ringrift; print(*ringrift.Client().work.map('squares', [{'up_to': 4}]))"
    )
    # These tests run in the environment that the script looks for in its cache.
    cache = {"RINGRIFT_CACHE": str(Path(sys.prefix).parent)}
    worker = programs.start(example, "worker", **cache)
    try:
        until("the worker", lambda: worker.poll() is not None or "make sweep" in worker.output(), 200)
        sweep = programs.start(example, "sweep", "my sweep.py", **cache)
        assert (sweep.wait(120), sweep.output().splitlines()[-1]) == (0, "14")
    finally:
        worker.terminate()
        worker.wait(60)
    late = programs.start(example, "sweep", **cache)
    assert late.wait(60) == 1
    assert "make worker" in late.output()


@pytest.mark.smoke
@pytest.mark.agents
@pytest.mark.parametrize(("program", "library"), [("agent", "ratis-server"), ("operator", "jackson-core")])
def test_the_wheel_and_its_jars_carry_the_libraries_notices(installed: Path, program: str, library: str) -> None:
    notices = (installed / f"ringrift_local/licenses/{program}/THIRD-PARTY.txt").read_bytes()
    assert re.search(rf"======== {library}-\S+: META-INF/NOTICE", notices.decode())
    with zipfile.ZipFile(installed / f"ringrift_local/ringrift-{program}.jar") as jar:
        assert jar.read("THIRD-PARTY.txt") == notices


@pytest.mark.smoke
@pytest.mark.agents
def test_it_rolls_back_and_walks_without_restarts_and_nothing_outlives_it(start) -> None:
    local = start("--stage", "0", "--replicas", "3")
    pids = local.pids()
    assert len(pids) == 3

    assert re.search(r"RolledBack: .*local-2", local.type("block local-2", "stage 2"))
    # Another stage is an edit of the spec, and the same stage again is a retry. Both start a new attempt.
    assert re.search(r"RolledBack: .*local-2", local.type("stage 1"))
    assert "StageReached: Every agent runs stage 1" in local.type("unblock local-2", "stage 1")

    file = Path(local.printed(r"Spec +(.*) \(edit"))
    spec = file.read_text()
    file.write_text(spec.partition("stage")[0])
    local.printed("keeps its last valid spec")
    file.write_text(spec.replace("stage: 0", "stage: 4"))
    local.printed("StageReached: Every agent runs stage 4")
    page = local.printed(r"Live page +(\S+)/ui")
    with urllib.request.urlopen(f"{page}/status/local/local") as answer:
        assert json.load(answer)["status"]["consensus"]["mode"] == "raft"
    assert local.pids() == pids

    with ringrift.Client(local.printed(r"RINGRIFT_URL=(\S+)")) as client:
        client.kv.put("kept", 7)
        assert re.search(r"Measured: local-\d leads after", local.type("kill leader"))
        assert client.kv.get("kept") == 7
    local.type("start all")
    pids = local.pids()

    assert "StageReached: Every agent runs stage 0" in local.type("stage 0")
    assert local.pids() == pids
    assert all(map(alive, pids))

    local.stdin.write(b"freeze local-0\n")
    local.printed("Freezing .*local-0")
    until("a frozen agent", lambda: process_state(pids[0]) in ("T", "?"))
    local.kill()
    all_end(*pids)
    until("the removal of the state", lambda: not file.parent.exists())


@pytest.mark.long
@pytest.mark.agents
def test_the_walk_through_of_the_manual_can_be_typed(start) -> None:
    page = (ROOT / "docs/start/local.md").read_text()
    [block] = re.findall(r"(?ms)^## Try a roll-out$.*?^```\n(.*?)^```$", page)
    *commands, last = block.splitlines()
    local = start("--file", str(ROOT / "samples/demo.yaml"))

    printed = "".join(local.type(command) for command in commands)
    local.stdin.write(f"{last}\n".encode())

    assert local.wait(60) == 0
    leads = r"Measured: demo-\d leads after"
    events = [leads, r"RolledBack: [^\n]*demo-4", "StageReached: Every agent runs stage 4", leads]
    assert re.search(".*".join(events), printed, re.DOTALL)
    assert "kubectl" not in printed


@pytest.mark.long
@pytest.mark.agents
def test_a_data_directory_keeps_the_state_over_faults_and_restarts(start, tmp_path: Path) -> None:
    first = start("--replicas", "3", "--data", str(tmp_path / "my data"))
    with ringrift.Client(first.printed(r"RINGRIFT_URL=(\S+)")) as client:
        client.kv.put("kept", 7)
    for fault in ("kill leader", "freeze leader"):
        assert re.search(r"Measured: local-\d leads after", first.type(fault, "start all"))
    first.stdin.close()
    assert first.wait(60) == 0

    second = start("--data", str(tmp_path / "my data"))
    with ringrift.Client(second.printed(r"RINGRIFT_URL=(\S+)")) as client:
        assert client.kv.get("kept") == 7
    second.stdin.write(b"kill nobody\n")
    assert second.wait(60) == 1


def refusal(capsys: pytest.CaptureFixture[str]) -> str:
    with pytest.raises(SystemExit) as ended:
        main(["local"])
    assert ended.value.code == 2
    return capsys.readouterr().err


def test_without_the_jars_it_names_the_wheel(capsys, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "ringrift_local", None)
    assert f"pip install ringrift_local-{ringrift.__version__}-py3-none-any.whl" in refusal(capsys)


def test_an_old_java_is_named_with_a_way_to_get_a_new_one(capsys, monkeypatch, tmp_path: Path) -> None:
    java = tmp_path / "java"
    java.write_text("#!/bin/sh\necho 'openjdk version \"21.0.4\" 2024-07-16' >&2\n")
    java.chmod(0o755)
    monkeypatch.syspath_prepend(ROOT / "clients/local/src")
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setenv("JAVA_HOME", str(tmp_path / "gone"))

    message = refusal(capsys)

    assert f"gone/bin/java does not run and {java} is Java 21" in message
    assert "openjdk=25" in message
