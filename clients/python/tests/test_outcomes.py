"""An outcome is true, or it is an error."""

import copy
import dataclasses
import inspect
import pickle
import pprint
import re
import signal
import subprocess

import pytest

import ringrift
from ringrift.testing import run
from ringrift.values import encode, plain
from ringrift.worker.outcome import Outcome

from .agents import until
from .programs import working


@pytest.mark.parametrize(
    ("status", "error"),
    [
        ("failed", ringrift.WorkFailed),
        ("cancelled", ringrift.WorkFailed),
        ("pending", ringrift.ResultsMissing),
        ("running", ringrift.ResultsMissing),
    ],
)
def test_an_item_without_a_result_raises_but_can_be_shown_and_copied(status, error):
    item = ringrift.WorkItem("w-7", "t", {}, status)

    with pytest.raises(error, match="w-7"):
        _ = item.result
    assert status in repr(item) and dict(inspect.getmembers(item))["status"] == status
    assert copy.deepcopy(item) == copy.copy(item) == item != dataclasses.replace(item, work_id="other")
    assert dataclasses.replace(item, status="completed", result=4).result == 4
    assert [getattr(item, field.name) for field in dataclasses.fields(item)]
    for same in (copy.copy(item), pickle.loads(pickle.dumps(item)), dataclasses.replace(item)):
        with pytest.raises(error):
            _ = same.result
    assert status in pprint.pformat(item, width=20)
    assert pickle.loads(pickle.dumps(item)) == dataclasses.replace(item) == item
    assert dataclasses.asdict(item)["status"] == plain(item)["status"] == status


def test_only_a_jobs_last_failure_is_an_error(client, work_type, caplog):
    client.worker(work_type)(lambda work: 1 / 0)
    item = client.work.submit(work_type, max_attempts=2, retry_seconds=0)

    with working(client):
        client.work.wait(item.work_id, 60)

    first, last = [record for record in caplog.records if "failed" in record.getMessage()]
    assert (first.levelname, last.levelname) == ("WARNING", "ERROR")
    assert re.search("(?s)ZeroDivisionError.*Traceback.*1 / 0", last.getMessage())


def test_as_completed_yields_a_result_or_an_error(client, work_type):
    client.worker(work_type)(lambda work: work.config["to"])

    with working(client):
        items = list(client.work.as_completed(work_type, [{"to": 1}, {"typo": 1}], max_attempts=1))

    for ended in (items, client.work.as_completed(items)):
        assert {str(item.result or item.error)[:8] for item in ended} == {"1", "KeyError"}
    with pytest.raises(ringrift.WorkFailed, match="KeyError"):
        [client.work.wait(item).result for item in items]


@pytest.mark.parametrize(
    ("stop_after", "finishes", "status"), [(1, False, "given_back"), (1, True, "completed"), (3, False, "completed")]
)
def test_a_job_that_has_seen_the_shutdown_completes_only_if_it_says_so(stop_after, finishes, status):
    def job(work):
        for step in range(3):
            if work.stopping:
                break
            work.progress(step)
        if finishes:
            work.finished()

    assert run(job, stop_after=stop_after).status == status


def caused_by(cause):
    error = RuntimeError("no settings")
    error.__cause__ = cause
    return error


@pytest.mark.parametrize(
    ("error", "kind"),
    [
        (ringrift.RaftDisabled("off"), "postponed"),
        (caused_by(ringrift.NoQuorum("off")), "postponed"),
        (caused_by(ringrift.NotFound("no key")), "failed"),
    ],
)
def test_only_a_suspension_postpones_a_job(error, kind):
    assert Outcome.of_error(error, stopping=False).kind == kind


def test_a_suspension_is_found_in_a_group():
    group = ExceptionGroup("tasks", [ringrift.RaftDisabled("off")])

    assert Outcome.of_error(group, stopping=False).kind == "postponed"


@pytest.mark.parametrize(("status", "is_given_back"), [(-signal.SIGINT, True), (1, False)])
def test_a_subprocess_that_got_the_workers_signal_is_not_the_jobs_error(status, is_given_back):
    outcome = Outcome.of_error(subprocess.CalledProcessError(status, "train"), stopping=True)

    assert outcome.is_given_back(stopping=True) == is_given_back


def test_the_largest_progress_is_that_of_the_agent(client: ringrift.Client, work_type: str) -> None:
    largest = {"rate": 1e-07, "text": "é" * 2036}
    assert len(encode(largest)) == 4096
    client.worker(work_type)(lambda work: work.progress(largest))

    with working(client):
        ended = client.work.wait(client.work.submit(work_type, max_attempts=1), 60)

    assert (ended.status, ended.progress) == ("completed", largest)


def test_a_programs_progress_that_is_too_large_fails_its_attempt(client, programs, work_type):
    item = client.work.submit(work_type, max_attempts=1)

    programs.run('printf "%05000d\\n" 7 | tr 0 x > "$RINGRIFT_WORK_PROGRESS_FILE"; sleep 600')

    ended = client.work.wait(item, 60)
    assert (ended.status, ended.progress) == ("failed", None)
    assert "has 5002 bytes of JSON and may have 4096" in ended.error


_JOB = """
    def job(work):
        name = work.config["name"]
        mark(name)
        while not os.path.exists(f"end-{name}"):
            time.sleep(0.01)
        print(name)
        return name
    """
_SCRIPT = """name=$(cut -d '"' -f 4 "$RINGRIFT_WORK_CONFIG_FILE"); mark $name
    until [ -e end-$name ]; do sleep 0.05; done
    echo $name; echo "\\"$name\\"" > "$RINGRIFT_WORK_RESULT_FILE"
    """


@pytest.mark.parametrize("is_command", [False, True], ids=["function", "command"])
def test_an_old_job_neither_completes_nor_prints_for_a_new_item_with_its_id(client, programs, work_type, is_command):
    worker = programs.run(_SCRIPT, "--at-once", "2") if is_command else programs.worker(_JOB, options="at_once=2")
    # With so few heartbeats, the old job returns before it learns of its end.
    options = {"work_id": work_type, "max_attempts": 1, "heartbeat_seconds": 600}
    client.work.submit(work_type, {"name": "old"}, timeout_seconds=2, **options)
    assert client.work.wait(work_type, 60).status == "failed"
    client.work.delete(work_type)
    client.work.submit(work_type, {"name": "new"}, **options)
    until("the new job", lambda: client.work.get(work_type).status == "running")

    (programs.directory / "end-old").touch()
    until("the end of the old job", lambda: re.search("came too late|stopped after|completed in", worker.output()))
    (programs.directory / "end-new").touch()

    assert client.work.wait(work_type, 60).result == "new"
    until("the output", lambda: "new" in client.work.logs(work_type))
    assert client.work.logs(work_type) == "new\n"
