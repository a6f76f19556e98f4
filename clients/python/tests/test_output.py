"""Why a job failed: the end of its error, and its stored output."""

import asyncio
import logging
import os
import pty
import re
import signal
import subprocess
import sys
import threading
import urllib.request
from pathlib import Path

import pytest

import ringrift

from .agents import ROOT, TOKEN, Cluster, until
from .programs import RINGRIFT, working


def stored(client, work_id, **query):
    return client._portal.call(lambda it: it.request("GET", f"/work/{work_id}/output", query=query))


def text(client, work_id):
    return "".join(part.get("text", "<gap>") for part in stored(client, work_id)["parts"])


def run_once(client, work_type, *command, **streams):
    """Starts a worker for one new item."""
    item = client.work.submit(work_type, max_attempts=1)
    worker = subprocess.Popen([*RINGRIFT, "run", work_type, "--max-items", "1", "--", *command], **streams)
    return item.work_id, worker


def test_a_failing_command_says_why_and_the_pods_log_gets_everything(client, work_type):
    script = r"printf 'out \377\000<b>\r50%%\r100%%\n'; setsid sleep 600 & echo the cause >&2; exit 3"
    work_id, worker = run_once(client, work_type, "sh", "-c", script, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    out, err = worker.communicate(timeout=60)

    assert out == b"out \xff\x00<b>\r50%\r100%\n"
    assert err.count(b"the cause\n") == 1
    assert f"status 3. work_id={work_id} work_type={work_type} attempt=1\n".encode() in err
    assert (
        client.work.get(work_id).error
        == "The command exited with status 3. Last line: the cause\n--- last output ---\n100%\nthe cause"
    )
    assert text(client, work_id).endswith("100%\nthe cause\n")
    assert not stored(client, work_id)["cut_off"]


def test_a_job_that_prints_its_token_does_not_store_it(client, work_type):
    script = "env | grep ^RINGRIFT_CLUSTER_AUTH_TOKEN=; exit 1"
    work_id, worker = run_once(client, work_type, "sh", "-c", script, stdout=subprocess.DEVNULL)
    worker.wait(60)

    for kept in (client.work.get(work_id).error, text(client, work_id)):
        assert f"TOKEN={'*' * len(TOKEN)}" in kept and TOKEN not in kept


def test_a_crash_in_c_keeps_what_python_and_c_had_buffered(client, work_type):
    code = "import ctypes; print('from Python', end=' '); ctypes.CDLL(None).printf(b'from C'); ctypes.string_at(0)"
    work_id, worker = run_once(client, work_type, sys.executable, "-c", code, stdout=subprocess.DEVNULL)
    worker.wait(60)

    error = client.work.get(work_id).error
    assert "SIGSEGV" in error and error.endswith("\nfrom Python from C")


def test_a_kept_process_gives_each_item_its_own_output(client, programs, work_type):
    programs.worker(
        f"""
        @client.worker("{work_type}-kept", isolate=True, keep_process=True)
        def job(work):
            os.system(f"echo {{work.config['name']}}")
            if work.config["name"] == "second":
                sys.exit(1)
            return os.getpid()
        """
    )
    first, second = (
        client.work.wait(client.work.submit(f"{work_type}-kept", {"name": name}, max_attempts=1).work_id, 60)
        for name in ("first", "second")
    )

    assert (text(client, first.work_id), text(client, second.work_id)) == ("first\n", "second\n")
    assert second.error.startswith("SystemExit: 1 Last line: second\n") and second.error.endswith(
        "--- last output ---\nsecond"
    )


def test_threads_and_tasks_get_their_own_prints_and_log_lines(client, work_type, caplog):
    logger = logging.Logger("job")
    logger.addHandler(logging.StreamHandler())
    both_run = threading.Barrier(2)

    @client.worker(work_type)
    def in_thread(work):
        both_run.wait(30)
        print("thread \udcff\0")
        logger.warning("logged")
        raise ringrift.GiveUp("no")

    @client.worker(f"{work_type}-task")
    async def as_task(work):
        await asyncio.to_thread(both_run.wait, 30)
        print("task", file=sys.stderr)

    ids = [client.work.submit(name).work_id for name in (work_type, f"{work_type}-task")]
    with working(client, at_once=2):
        failed, _ = [client.work.wait(work_id, 60) for work_id in ids]

    assert [text(client, work_id) for work_id in ids] == ["thread \\udcff\0\nlogged\n", "task\n"]
    assert failed.error.startswith("no\n") and failed.error.endswith("\nlogged")
    record = next(record for record in caplog.records if "failed after" in record.getMessage())
    assert (record.work_id, record.work_type, record.attempt) == (ids[0], work_type, 1)


def test_output_is_there_while_the_job_runs_and_after_sigkill(client, programs, work_type):
    work_id = client.work.submit(work_type, max_attempts=1, heartbeat_seconds=2).work_id
    worker = programs.run("echo last words; sleep 600")
    until("the output", lambda: text(client, work_id) == "last words\n")
    assert not stored(client, work_id)["ended"]

    worker.send_signal(signal.SIGKILL)

    assert client.work.wait(work_id, 60).status == "failed"
    assert text(client, work_id) == "last words\n" and stored(client, work_id)["cut_off"]
    assert client.work.logs(work_id).endswith("the last seconds may be missing]\n")


def test_the_switch_keeps_output_in_the_pod(client, work_type, monkeypatch):
    monkeypatch.setenv("RINGRIFT_WORK_OUTPUT", "off")
    work_id, worker = run_once(client, work_type, "sh", "-c", "echo secret; exit 1", stdout=subprocess.PIPE)

    assert worker.communicate(timeout=60)[0] == b"secret\n"
    assert "secret" not in client.work.get(work_id).error and text(client, work_id) == ""


def test_a_job_on_a_terminal_has_a_terminal(client, work_type):
    ours, theirs = pty.openpty()
    with os.fdopen(ours, "rb", buffering=0) as terminal, os.fdopen(theirs, "wb") as stream:
        work_id, worker = run_once(client, work_type, "sh", "-c", "test -t 1 && echo yes", stdout=stream)
        worker.wait(60)
        assert text(client, work_id) == "yes\n"
        assert terminal.read(100) == b"yes\r\n"


def test_a_pod_log_that_nobody_reads_holds_up_no_report_and_loses_nothing(client, work_type):
    script = "head -c 200000 /dev/zero | tr '\\0' x; echo end; exit 1"
    work_id, worker = run_once(client, work_type, "sh", "-c", script, stdout=subprocess.PIPE)
    item = client.work.wait(work_id, 60)
    out, _ = worker.communicate(timeout=60)

    assert item.error.endswith("xxxend")
    assert out.decode() == text(client, work_id) == "x" * 200_000 + "end\n"


def test_only_the_claimant_writes_and_a_reused_id_starts_afresh(client, work_type):
    def post(path, **body):
        return client._portal.call(lambda it: it.request("POST", path, body=body))

    def write(node, attempt):
        post(f"/work/{work_type}/output", node_id=node, attempt=attempt, offset=0, text="old")

    client.work.submit(work_type, work_id=work_type, max_attempts=1)
    post("/work/claim", node_id="holder", work_types=[work_type])
    with pytest.raises(ringrift.NotClaimant):
        write("other", 1)
    with pytest.raises(ringrift.StaleAttempt):
        write("holder", 2)
    write("holder", 1)
    post(f"/work/{work_type}/fail", node_id="holder", attempt=1)
    assert text(client, work_type) == "old"
    with pytest.raises(ringrift.NotFound, match="its latest is 1"):
        stored(client, work_type, attempt=2)

    client.work.delete(work_type)
    with pytest.raises(ringrift.NotFound):
        stored(client, work_type)
    client.work.submit(work_type, work_id=work_type)
    post("/work/claim", node_id="holder", work_types=[work_type])
    assert text(client, work_type) == ""


def test_the_recipe_of_the_manual(client, tmp_path):
    page = (ROOT / "docs/use/output.md").read_text()
    job, commands, printed, reader = re.findall(r"```\w+\n(.*?)```", page, re.DOTALL)[:4]
    (tmp_path / "train.py").write_text(job)

    def run(*command):
        return subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=60, check=True).stdout

    programs = {"ringrift": RINGRIFT, "python": [sys.executable]}
    outputs = [
        run(*(part for word in line.split() for part in programs.get(word, [word]))) for line in commands.splitlines()
    ]

    assert outputs[-1] == printed
    assert f"run-1 The command exited with status 1. Last line: CUDA out of memory\n{printed}" in run(
        sys.executable, "-c", reader
    )


def test_following_waits_for_the_start_and_goes_through_retries(client, programs, work_type):
    item = client.work.submit(work_type, retry_seconds=0)
    follower = programs.start(*RINGRIFT, "work", "logs", item.work_id, "--follow")
    programs.run(
        'printf "try $RINGRIFT_WORK_ATTEMPT"; until [ -e go ]; do sleep 0.1; done; [ $RINGRIFT_WORK_ATTEMPT = 2 ]'
    )
    follower.logged("try 1")
    (programs.directory / "go").touch()

    assert follower.wait(60) == 0
    assert follower.output() == "try 1\nringrift: attempt 2 begins\ntry 2"
    assert (client.work.logs(item), list(client.work.follow_logs(item, attempt=1))) == ("try 2", ["try 1"])


def test_attempts_are_counted_by_type(environment, monkeypatch, tmp_path, work_type):
    # The metrics name only 100 types, and the shared agent may have seen more.
    with Cluster(tmp_path, 1).running() as own:
        monkeypatch.setenv("RINGRIFT_URL", own.urls)
        with ringrift.Client() as client:
            _, worker = run_once(client, work_type, "false")
        worker.wait(60)

        with urllib.request.urlopen(f"{own.urls}/metrics") as response:
            metrics = response.read().decode()
    assert f'ringrift_work_attempts_total{{outcome="failed",type="{work_type}"}} 1.0' in metrics
    assert f'ringrift_work_run_seconds_count{{type="{work_type}"}} 1' in metrics


@pytest.mark.long
def test_a_gigabyte_passes_in_bounded_memory(client, work_type):
    script = "echo first; yes a line of a job that talks too much | head -c 1073741824; echo; echo last; exit 1"
    work_id, worker = run_once(client, work_type, "sh", "-c", script, stdout=subprocess.PIPE)
    copied = 0
    while copied < 1 << 30:
        copied += len(worker.stdout.read(1 << 20)) or pytest.fail("the pod's log lost output")
        if copied == 1000 << 20:
            peak_kib = int(Path(f"/proc/{worker.pid}/status").read_text().partition("VmHWM:")[2].split()[0])
    with worker:
        copied += len(worker.stdout.read())

    assert copied == (1 << 30) + len("first\n\nlast\n") and peak_kib < 100 << 10
    assert client.work.get(work_id).error.endswith("\nlast")
    assert re.search(r"\n\[ringrift: 1,073,4..,... bytes are missing\]\n", client.work.logs(work_id))
    head, gap, tail = stored(client, work_id)["parts"]
    assert head["text"].startswith("first\n") and tail["text"].endswith("\nlast\n")
    assert len(head["text"]) + gap["missing"] + len(tail["text"]) == copied


def test_a_crash_is_summed_up_by_its_place(client, programs, work_type):
    source = """
        def job(work):
            os.kill(os.getpid(), signal.SIGSEGV)
    """
    programs.worker(source, isolate=True)
    item = client.work.wait(client.work.submit(work_type, max_attempts=1).work_id, 60)

    assert item.error.partition("\n")[0].endswith(" in job") and "Extension modules" not in item.error
