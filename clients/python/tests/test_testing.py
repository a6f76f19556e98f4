"""`ringrift.testing`, and the recipes that need no training library."""

import asyncio
import os
import subprocess
import sys
from pathlib import Path

import pytest

import ringrift
from ringrift.testing import run, run_async
from ringrift.transport import Transport

from .manual import blocks, shards_example
from .programs import Programs


def test_the_manuals_tests_pass_without_an_agent(tmp_path: Path) -> None:
    (tmp_path / "shards.py").write_text(shards_example("peers.md", "python"))
    for name, source in zip(
        ("worker.py", "test_worker.py", "test_leader.py", "test_shards.py"), blocks("testing.md", "python"), strict=True
    ):
        (tmp_path / name).write_text(source)

    ran = subprocess.run([sys.executable, "-m", "pytest"], cwd=tmp_path, capture_output=True, text=True, timeout=120)

    assert "5 passed" in ran.stdout, ran.stdout


def test_a_job_has_inputs_keys_and_locks() -> None:
    def job(work):
        with ringrift.Client() as client, client.lock("sum"):
            total = sum(client.work.get(name).result for name in work.inputs)
            client.kv.put("a/sum", total, if_version=0)
            client.kv.delete("a/old")
            with pytest.raises(ringrift.VersionConflict):
                client.kv.put("a/sum", 0, if_version=0)
            with pytest.raises(ringrift.AlreadyExists):
                client.work.submit("again", work_id=work.id)
            with pytest.raises(NotImplementedError, match="would never end"):
                client.work.wait(client.work.submit("next", priority=7).work_id)
            with pytest.raises(NotImplementedError, match="GET /members"):
                client.members()
            return tuple(key.key for key in client.kv.list("a/"))

    done = run(job, inputs={"x/1": 1, "y": 2}, keys={"a/old": 0, "b": 1})

    assert (done.result, done.keys) == (["a/sum"], {"a/sum": 3, "b": 1})
    assert [(item.work_type, item.priority) for item in done.submitted] == [("next", 7)]


def raising(error: BaseException):
    def job(work):
        raise error

    return job


def test_each_way_to_end_has_its_status() -> None:
    assert (run(raising(ringrift.Retry(after=5))).status, run(raising(ringrift.GiveUp("no"))).error) == ("retry", "no")
    assert run(lambda work: object()).status == "failed"
    assert run(raising(SystemExit(0))).status == "completed"
    assert run(raising(SystemExit(0)), stop_after=0).status == "given_back"
    cancelled = run(lambda work: [work.progress(step) for step in range(5)], cancel_after=2)
    assert (cancelled.status, cancelled.progress) == ("cancelled", [0, 1])


def test_a_bug_is_raised_and_the_stand_in_goes() -> None:
    request = Transport.request
    with pytest.raises(KeyError):
        run(lambda work: work.config["typo"])
    assert Transport.request is request


def test_coroutines_run_with_and_without_an_event_loop() -> None:
    async def job(work):
        async with ringrift.AsyncClient() as client:
            return await client.kv.get("key") + work.slot

    assert run(job, keys={"key": 1}).result == 1
    assert asyncio.run(run_async(job, keys={"key": 1}, slot=2)).result == 3


ALL_AT_ONCE = """
import glob, os, time

def together(value):
    open(f"job-{os.getpid()}", "w").close()
    while len(glob.glob("job-*")) < 4:
        time.sleep(0.01)
    return value
"""


@pytest.mark.parametrize("kind", ["program", "function"])
def test_the_manual_gives_each_job_its_own_gpu(client: ringrift.Client, programs: Programs, kind: str) -> None:
    if kind == "program":
        file, work_type, expected = "train.py", "train", {0, 1, 2, 3}
        source = (
            "open(os.environ['RINGRIFT_WORK_RESULT_FILE'], 'w').write(together(os.environ['CUDA_VISIBLE_DEVICES']))"
        )
        command = ["sh", "-c", "exec " + blocks("gpus.md", "sh")[0].replace("ringrift run", "python -m ringrift run")]
    else:
        file, work_type, expected = "my_project.py", "embed", {f"cuda:{slot}" for slot in range(4)}
        source = (
            "import types\nload_model = lambda device: types.SimpleNamespace(encode=lambda texts: together(device))"
        )
        command = [sys.executable, "embed.py"]
        (programs.directory / "embed.py").write_text(blocks("gpus.md", "python")[0])
    (programs.directory / file).write_text(ALL_AT_ONCE + source)
    items = [client.work.submit(work_type, {"texts": []}) for _ in range(4)]

    programs.start(*command, PATH=f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}")

    assert {client.work.wait(item.work_id, 60).result for item in items} == expected
