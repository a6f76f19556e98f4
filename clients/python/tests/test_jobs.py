"""What jobs can ask for, and what a worker does around them."""

import os
import re
import sys
import threading
import types
from datetime import UTC, datetime, timedelta

import pytest

import ringrift
from ringrift.worker.outcome import Outcome

from .agents import TOKEN, until
from .programs import RINGRIFT, Command, Programs, alive, all_end, working


@pytest.mark.parametrize("kind", [ringrift.Retry, ringrift.Postpone])
def test_a_delay_is_kept_or_refused_by_name(kind) -> None:
    def outcome(after) -> Outcome:
        return Outcome.of_error(kind("quota", after=after), stopping=False)

    assert [outcome(after).pause for after in (86_400, timedelta(days=30), "60", -1)] == [86_400, 2_592_000, 60, 0]
    assert 86_000 < outcome(datetime.now(UTC) + timedelta(days=1)).pause <= 86_400
    for after in (timedelta(days=31), "soon", float("nan"), datetime.now()):
        assert outcome(after).kind == "failed"
        assert outcome(after).error.startswith(f"{kind.__name__}(after=")


def test_postponing_costs_no_attempt_and_a_day_is_a_day(client: ringrift.Client, work_type: str) -> None:
    @client.worker(work_type)
    def job(work: ringrift.Work) -> None:
        if work.config:
            raise ringrift.Retry("quota", after=24 * 3600)
        raise ringrift.Postpone("no input yet", after=0 if work.attempt < 5 else timedelta(hours=24))

    postponed, retried = client.work.submit(work_type, max_attempts=1), client.work.submit(work_type, {"retry": 1})
    with working(client):
        until("the fifth time", lambda: client.work.get(postponed.work_id).attempt == 5)
        until("the retry", lambda: client.work.get(retried.work_id).pending_reason == "retry_pause")

    item = client.work.get(postponed.work_id)
    assert (item.pending_reason, item.attempts, item.interruptions) == ("postponed", 0, 0)
    assert "no input yet" in item.pending_message
    for item in (postponed, retried):
        due = re.search(r"\d{4}-[\d-]+T[\d:]+", client.work.get(item.work_id).pending_message)[0]
        assert 23.9 < (datetime.fromisoformat(f"{due}+00:00") - datetime.now(UTC)) / timedelta(hours=1) <= 24


@pytest.mark.long
def test_a_job_that_has_timed_out_keeps_its_place_in_the_limit_until_it_stops(
    client: ringrift.Client, work_type: str
) -> None:
    reasons = []

    @client.worker(work_type)
    def job(work: ringrift.Work) -> None:
        try:
            until("the timeout", lambda: not work.config)
        finally:
            reasons.append(client.work.get(second.work_id).pending_reason)

    client.work.submit(work_type, {"endless": 1}, timeout_seconds=1, heartbeat_seconds=3600, max_attempts=1)
    second = client.work.submit(work_type)
    client.work.limit(work_type, 1)
    with working(client, at_once=2, grace=60):
        assert client.work.wait(second.work_id, 60).status == "completed"
    assert reasons == ["limit", None]


def test_jobs_that_run_at_once_have_different_slots(client: ringrift.Client, work_type: str) -> None:
    together = threading.Barrier(3)

    @client.worker(work_type)
    def job(work: ringrift.Work) -> int:
        together.wait(60)
        return work.slot

    items = client.work.submit_many([ringrift.new_work(work_type) for _ in range(6)])
    with working(client, at_once=3):
        assert sorted(client.work.wait(item.work_id, 60).result for item in items) == [0, 0, 1, 1, 2, 2]


def test_a_kept_process_serves_items_until_one_fails(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    source = f"""
        import atexit

        @client.worker({work_type!r} + "-kept", isolate=True, keep_process=True)
        def job(work):
            atexit.register(mark, f"exited-{{os.getpid()}}")
            assert os.environ["RINGRIFT_WORK_ID"] == work.id and os.environ["RINGRIFT_WORK_SLOT"] == "0"
            work.progress(work.id)
            return os.getpid() // work.config["by"]
    """
    worker = programs.worker(source)

    def done(by: int) -> ringrift.WorkItem:
        return client.work.wait(client.work.submit(f"{work_type}-kept", {"by": by}, max_attempts=1).work_id, 60)

    first, second, failed = done(1), done(1), done(0)
    assert (second.result, second.progress, failed.status) == (first.result, second.work_id, "failed")
    assert not alive(first.result)
    with (programs.directory / "worker0.py").open("a") as file:
        file.write("\n# edited\n")
    third = done(1)
    assert third.result != first.result
    os.kill(third.result, 9)
    all_end(third.result)
    last = until("the log line", lambda: (item := done(1)) and "worker0.py has changed" in worker.output() and item)

    worker.terminate()
    assert worker.wait(60) == 0
    assert programs.marked(f"exited-{last.result}") and not alive(last.result)


def test_stop_ends_a_worker_in_a_thread(client: ringrift.Client, work_type: str) -> None:
    client.worker(work_type)(lambda work: client.stop())
    first, second = client.work.submit(work_type), client.work.submit(work_type)

    thread = threading.Thread(target=client.run, kwargs={"grace": timedelta(minutes=1)}, daemon=True)
    thread.start()
    thread.join(60)

    assert not thread.is_alive()
    assert [client.work.get(item.work_id).status for item in (first, second)] == ["completed", "pending"]


def test_stop_ends_a_worker_that_has_found_no_agent() -> None:
    with ringrift.Client("http://127.0.0.1:1") as client:
        client.worker("any")(print)
        thread = threading.Thread(target=client.run, daemon=True)
        thread.start()
        until("its end", lambda: client.stop() or not thread.is_alive())


@pytest.mark.parametrize(("method", "isolate"), [("fork", False), ("spawn", False), ("spawn", True)])
def test_a_child_process_reports_progress_and_sees_a_shutdown(
    client: ringrift.Client, programs: Programs, work_type: str, method: str, isolate: bool
) -> None:
    source = f"""
        def rank(work):
            work.progress("begun")
            while not work.stopping:
                time.sleep(0.01)
            work.progress("saved")

        def job(work):
            assert not work.stopping
            child = multiprocessing.get_context({method!r}).Process(target=rank, args=(work,))
            child.start()
            child.join()
    """
    worker = programs.worker(source, isolate=isolate)
    item = client.work.submit(work_type)
    until("its progress", lambda: client.work.get(item.work_id).progress == "begun")

    worker.terminate()

    assert worker.wait(60) == 0
    assert client.work.get(item.work_id).progress == "saved"


def test_a_thread_that_runs_the_workers_file_again_gets_no_second_worker(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    items = [client.work.submit(work_type) for _ in range(2)]
    worker = programs.worker("job = lambda work: subprocess.call([sys.executable, *sys.argv])")

    assert [client.work.wait(item.work_id, 60).result for item in items] == [1, 1]
    assert "must not become a worker" in worker.output()


def test_a_worker_refuses_green_threads(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "gevent.monkey", types.SimpleNamespace(is_module_patched=lambda name: True))

    with pytest.raises(RuntimeError, match="gevent has patched threading"):
        ringrift.Client().run()


def test_a_lock_inside_itself_raises_at_once(client: ringrift.Client) -> None:
    with client.lock("nested", ttl=timedelta(minutes=1)) as outer:
        with pytest.raises(ringrift.Locked, match="outer `with`"), client.lock("nested"):
            pass
        with pytest.raises(ringrift.Locked), outer:
            pass
    with client.lock("nested", wait=0):
        pass


def test_a_restarted_worker_ends_the_claim_of_the_dead_one_and_no_other(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    script = 'mark "$RINGRIFT_WORK_ID"; [ "$RINGRIFT_WORK_ATTEMPT" = 2 ] || sleep 600'
    workers, items = [], []
    for _ in range(2):
        workers.append(programs.run(script))
        items.append(client.work.submit(work_type, heartbeat_seconds=3600, retry_seconds=0).work_id)
        programs.marked(items[-1])
    journals = f"grep -qs '\"{items[0]}\"' /dev/shm/ringrift-claims.*"
    until("the journal", lambda: os.system(journals) == 0)
    workers[0].kill()
    workers[0].wait()

    programs.run(script)

    assert client.work.wait(items[0], 60).status == "completed"
    assert client.work.get(items[1]).attempt == 1 and not client.work.get(items[1]).is_over


def test_a_worker_that_is_killed_while_it_waits_takes_no_item_along(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    source = """
        from ringrift.transport import Transport
        attempt = Transport._attempt

        async def noted(self, method, target, headers, *more, **named):
            if target == "/work/claim":
                mark("with-key" if "Idempotency-Key" in headers else "without-key")
            return await attempt(self, method, target, headers, *more, **named)

        Transport._attempt, job = noted, print
    """
    worker = programs.worker(source)
    programs.marked("without-key")
    worker.kill()
    worker.wait()

    client.worker(work_type)(lambda work: None)
    item = client.work.submit(work_type, heartbeat_seconds=3600, max_attempts=1)
    with working(client):
        assert client.work.wait(item.work_id, 60).status == "completed"


def test_files_are_read_as_people_write_them_even_without_streams_or_a_locale(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    files = {
        b'\xef\xbb\xbf{"a": "\xc3\xbc"}\r\n': {"a": "ü"},
        b"\xef\xbb\xbfdone \xc3\xbc\r\n": "done ü",
    }
    items = [client.work.submit(work_type, {"ü": 1}, work_id=f"{work_type}-{n}") for n in range(len(files))]
    for item, content in zip(items, files, strict=True):
        (programs.directory / item.work_id).write_bytes(content)
    script = 'echo hello && cp $RINGRIFT_WORK_ID $RINGRIFT_WORK_RESULT_FILE && printf "1\\r\\n2\\r3\\r\\n" > $RINGRIFT_WORK_PROGRESS_FILE'
    command = [*RINGRIFT, "run", work_type, "--max-idle=0", "--", "sh", "-c", script]

    assert programs.start("sh", "-c", 'exec "$@" <&- >&- 2>&-', "-", *command, LC_ALL="C", PYTHONUTF8="0").wait(60) == 0

    done = [client.work.get(item.work_id) for item in items]
    assert [(item.result, item.progress) for item in done] == [(result, 3) for result in files.values()]


def test_a_file_that_is_not_utf_8_fails_its_item(client: ringrift.Client, programs: Programs, work_type: str) -> None:
    names = ("RINGRIFT_WORK_RESULT_FILE", "RINGRIFT_WORK_PROGRESS_FILE")
    items = [client.work.submit(work_type, work_id=f"{work_type}.{name}", max_attempts=1) for name in names]
    script = r'printf "caf\351" > "$(printenv "${RINGRIFT_WORK_ID##*.}")"'

    assert programs.start(*RINGRIFT, "run", work_type, "--max-idle=0", "--", "sh", "-c", script).wait(60) == 0

    for item, name in zip(items, names, strict=True):
        failed = client.work.get(item.work_id)
        assert failed.status == "failed"
        assert name in failed.error and "Write it as UTF-8" in failed.error


def test_a_worker_survives_a_token_file_that_is_missing(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    token = programs.directory / "token"
    token.write_bytes(b"\xef\xbb\xbf" + TOKEN.encode() + b"\r\n")
    programs.worker("job = lambda work: os.unlink('token')", RINGRIFT_CLUSTER_AUTH_TOKEN_FILE=str(token))

    assert client.work.wait(client.work.submit(work_type).work_id, 60).status == "completed"


def test_a_cancelled_job_that_hangs_keeps_its_place_in_the_limit(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    source = """
        def job(work):
            mark(work.id)
            time.sleep(600)
    """
    worker = programs.worker(source, options="at_once=2, grace=0")
    other, hanging = (client.work.submit(work_type, heartbeat_seconds=8).work_id for _ in range(2))
    programs.marked(other), programs.marked(hanging)

    client.work.cancel(hanging)
    worker.logged("hangs and cannot be stopped")

    lease = client.work.get(hanging).times_out_at
    until(
        "a heartbeat", lambda: (item := client.work.get(hanging)).status == "running" and item.times_out_at > lease, 30
    )


def test_attempts_share_a_uid_that_a_later_item_with_their_id_does_not(
    client: ringrift.Client, programs: Programs, command: Command, work_type: str
) -> None:
    source = """
        def job(work):
            assert os.environ["RINGRIFT_WORK_UID"] == work.uid
            if not os.path.exists(work.uid):
                mark(work.uid)
                raise ringrift.Retry(after=0)
    """
    programs.worker(source, isolate=True)

    for _ in range(2):
        done = client.work.wait(client.work.submit(work_type, work_id=work_type).work_id, 60)
        assert (done.status, done.attempts) == ("completed", 2)
        command("work", "delete", work_type)
