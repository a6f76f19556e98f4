"""The manual's recipes with the real Trainer, Lightning and torchrun, on the CPU. `hack/python --long` installs them."""

import os
import shutil
import signal
from pathlib import Path

import pytest

import ringrift

from .agents import until
from .manual import blocks
from .programs import Program, Programs, given_back
from .test_pytorch import PYTHON, SECONDS

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(not PYTHON, reason="TORCH_PYTHON names no Python with PyTorch; hack/python --long does"),
]

STEPS = 200
TRAINER, LIGHTNING = blocks("checkpoints.md", "python")
# A script that knows nothing of preemption but the Trainer's option, and reports whatever it has reached.
SCRIPT = """
import json, os
from transformers import Trainer, TrainingArguments
from transformers.trainer_utils import get_last_checkpoint
from my_project import load_dataset, load_model

steps = json.loads(os.environ["RINGRIFT_WORK_CONFIG"])["steps"]
trainer = Trainer(load_model(), TrainingArguments("out", max_steps=steps, enable_jit_checkpoint=True), train_dataset=load_dataset())
output = trainer.train(resume_from_checkpoint=get_last_checkpoint("out"))
json.dump({"steps": output.global_step}, open(os.environ["RINGRIFT_WORK_RESULT_FILE"], "w"))
"""


def start(programs: Programs, command: str, **files: str) -> Program:
    shutil.copy(Path(__file__).with_name("tiny_models.py"), programs.directory / "my_project.py")
    for name, source in files.items():
        (programs.directory / f"{name}.py").write_text(source)
    path = f"{Path(PYTHON).parent}{os.pathsep}{os.environ['PATH']}"
    return programs.start(
        "sh", "-c", f"exec {command}", PATH=path, CHECKPOINTS=".", GLOO_SOCKET_IFNAME="lo", HF_HUB_OFFLINE="1"
    )


def steps(programs: Programs, rank: int = 0) -> list[str]:
    file = programs.directory / f"steps-{rank}"
    return file.read_text().split() if file.exists() else []


@pytest.mark.parametrize(
    ("work_type", "command", "source"),
    [
        ("finetune", "python train.py", TRAINER),
        ("script", "ringrift run script --grace 120 -- python train.py", SCRIPT),
        ("fit", "python train.py", LIGHTNING),
    ],
    ids=["trainer", "trainer-as-a-program", "lightning"],
)
def test_a_training_that_sigterm_cuts_short_is_resumed(
    client: ringrift.Client, programs: Programs, work_type: str, command: str, source: str
) -> None:
    (programs.directory / "slow").touch()
    worker = start(programs, command, train=source)
    item = client.work.submit(work_type, {"steps": STEPS}, max_attempts=1)
    until("some steps", lambda: len(steps(programs)) > 5, SECONDS)

    worker.send_signal(signal.SIGTERM)

    assert worker.wait(SECONDS) == 0
    given_back(client, item.work_id)
    (programs.directory / "slow").unlink()
    start(programs, command)
    assert client.work.wait(item.work_id, SECONDS).result["steps"] == STEPS
    assert len(steps(programs)) <= STEPS + 1


def test_the_ranks_of_lightning_share_one_item(client: ringrift.Client, programs: Programs) -> None:
    items = [client.work.submit("fit", {"steps": 3, "devices": 2}, max_attempts=1).work_id for _ in range(2)]

    start(programs, blocks("gpus.md", "sh")[1], fit=blocks("gpus.md", "python")[1])

    assert [client.work.wait(item, SECONDS).result for item in items] == [{"steps": 3, "ranks": 2}] * 2
    assert steps(programs, 0) == steps(programs, 1) == [item for item in items for _ in range(3)]


@pytest.mark.parametrize("isolate", [False, True], ids=["thread", "isolated"])
def test_a_further_rank_of_lightning_becomes_no_worker(
    client: ringrift.Client, programs: Programs, work_type: str, isolate: bool
) -> None:
    source = LIGHTNING.replace("devices=1", "devices=2").replace('"fit", isolate=True', f"{work_type!r}, {isolate=}")
    first, second = (client.work.submit(work_type, {"steps": 3}, max_attempts=1).work_id for _ in range(2))

    worker = start(programs, "python train.py", train=source.replace("grace=120", "max_items=1"))

    until("the refusal", lambda: "must not become a worker" in worker.output(), SECONDS)
    assert worker.output().count("Waiting for work") == 1
    assert client.work.get(second).last_attempt == 0
    if isolate:
        assert "ringrift run" in client.work.wait(first, SECONDS).error


def test_two_jobs_of_torchrun_run_at_once(client: ringrift.Client, programs: Programs) -> None:
    script = """
import glob, os, time, torch.distributed
torch.distributed.init_process_group("gloo")
open(f"rank-{os.getpid()}", "w").close()
while len(glob.glob("rank-*")) < 4:
    time.sleep(0.1)
open(os.environ["RINGRIFT_WORK_RESULT_FILE"], "w").write(os.environ["CUDA_VISIBLE_DEVICES"])
torch.distributed.destroy_process_group()
"""
    items = [client.work.submit("train", max_attempts=1).work_id for _ in range(2)]

    start(programs, blocks("gpus.md", "sh")[2], train=script)

    assert {client.work.wait(item, SECONDS).result for item in items} == {"0,1", "2,3"}
