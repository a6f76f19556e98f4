"""Real PyTorch on the CPU. `hack/python --long` installs it, and names its Python."""

import os
from pathlib import Path

import pytest

import ringrift

from .agents import free_ports, until
from .programs import Program, Programs, all_end, given_back

PYTHON = os.environ.get("TORCH_PYTHON", "")
WORKER = str(Path(__file__).with_name("torch_worker.py"))
# Importing PyTorch takes many seconds in each process.
SECONDS = 300

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(not PYTHON, reason="TORCH_PYTHON names no Python with PyTorch; hack/python --long does"),
]


def two_processes(programs: Programs) -> list[int]:
    def pids() -> list[int] | None:
        found = [int(file.name.removeprefix("pid-")) for file in programs.directory.glob("pid-*")]
        return found if len(found) == 2 else None

    return until("two processes at work", pids, SECONDS)


@pytest.mark.parametrize("context", ["fork", "spawn"])
def test_a_training_with_a_data_loader_saves_at_a_shutdown_and_resumes(
    client: ringrift.Client, programs: Programs, context: str
) -> None:
    worker = programs.start(PYTHON, WORKER)
    item = client.work.submit("loader", {"context": context}, max_attempts=1)
    loaders = two_processes(programs)
    assert until("progress", lambda: client.work.get(item.work_id).progress, SECONDS)["diverged"] == "NaN"

    worker.terminate()

    assert worker.wait(SECONDS) == 0
    all_end(*loaders)
    given_back(client, item.work_id)
    programs.start(PYTHON, WORKER)
    result = client.work.wait(item.work_id, SECONDS).result
    assert result == {"slope": pytest.approx(3, abs=0.1), "nan": "NaN", "counts": {"1": [0, 1]}}


def start_ranks(programs: Programs, launcher: str) -> Program:
    if launcher == "spawn":
        return programs.start(PYTHON, WORKER, GLOO_SOCKET_IFNAME="lo")
    torchrun = [PYTHON, "-m", "torch.distributed.run", "--nproc-per-node=2", "--master-addr=127.0.0.1"]
    command = [*torchrun, f"--master-port={free_ports(1)[0]}", WORKER]
    return programs.start(PYTHON, "-m", "ringrift", "run", launcher, "--", *command, GLOO_SOCKET_IFNAME="lo")


@pytest.mark.parametrize("launcher", ["spawn", "torchrun"])
def test_ranks_complete_and_end_with_a_cancellation_or_a_killed_worker(
    client: ringrift.Client, programs: Programs, launcher: str
) -> None:
    def begin(forever: bool) -> str:
        for file in programs.directory.glob("pid-*"):
            file.unlink()
        return client.work.submit(launcher, {"forever": forever}, max_attempts=1).work_id

    worker = start_ranks(programs, launcher)
    assert client.work.wait(begin(forever=False), SECONDS).status == "completed"

    cancelled = begin(forever=True)
    ranks = two_processes(programs)
    client.work.cancel(cancelled)
    all_end(*ranks)

    begin(forever=True)
    ranks = two_processes(programs)
    worker.kill()
    all_end(*ranks)
