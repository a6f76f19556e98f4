"""Functions with `isolate=True`."""

import sys
from pathlib import Path

import pytest

import ringrift
from ringrift.process.exits import describe_exit, oom_kills

from .programs import MARK, Programs, alive, all_end, given_back, working

# One child stays in the group, and one leaves it. Both ignore SIGTERM, as the function does.
STUBBORN = f"""
def job(work):
    if not work.config:
        return "next"
    signal.signal(signal.SIGTERM, lambda *_: mark("told"))
    for name, apart in (("child", False), ("apart", True)):
        subprocess.Popen(["sh", "-c", {MARK!r} + f"trap '' TERM; mark {{name}}; exec sleep 600"], start_new_session=apart)
    mark("job")
    time.sleep(600)
"""


@pytest.mark.parametrize("guard", [True, False], ids=["guarded", "unguarded"])
def test_an_item_runs_in_the_main_thread_of_its_own_process(
    client: ringrift.Client, programs: Programs, work_type: str, guard: bool
) -> None:
    source = """
        def square(number):
            return number * number

        def job(work):
            signal.signal(signal.SIGUSR1, signal.SIG_IGN)
            multiprocessing.set_start_method("spawn" if work.config["spawn"] else "fork")
            with multiprocessing.Pool(1) as pool:
                work.progress(pool.map(square, [2, 3]))
            client.kv.put(work.id, os.getpid())
            return {"loss": float("nan")}
    """
    worker = programs.worker(source, isolate=True, guard=guard)

    done = client.work.wait(client.work.submit(work_type, {"spawn": guard}, max_attempts=1).work_id, 60)

    assert (done.error, done.result, done.progress) == (None, {"loss": "NaN"}, [4, 9])
    pid = client.kv.get(done.work_id)
    assert pid != worker.pid and not alive(pid)


def test_settings_under_the_guard_reach_the_function_and_a_missing_name_is_explained(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    worker = programs.worker(
        """
        import logging

        def job(work):
            logging.getLogger("app").info("uses %s", multiprocessing.get_start_method())
            return arguments

        if __name__ == "__main__":
            arguments = []
            multiprocessing.set_start_method("spawn")
            logging.basicConfig(level=logging.INFO, format="<%(name)s> %(message)s")
        """,
        isolate=True,
    )

    failed = client.work.wait(client.work.submit(work_type, max_attempts=1).work_id, 60)

    assert "'arguments' is not defined (with isolate=True, code under the `__main__` guard" in failed.error
    assert "<app> uses spawn" in worker.output()


def test_a_function_named_main_in_a_program_without_a_file_can_be_isolated(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    source = "import ringrift\ndef main(work): return 5\nclient = ringrift.Client()\n"
    programs.start(sys.executable, "-c", f"{source}client.worker({work_type!r}, isolate=True)(main)\nclient.run()")

    assert client.work.wait(client.work.submit(work_type, max_attempts=1).work_id, 60).result == 5


def test_a_closure_can_be_isolated(client: ringrift.Client, work_type: str) -> None:
    factor = 6

    @client.worker(work_type, isolate=True)
    async def times(work: ringrift.Work) -> int:
        return int(factor * client.kv.get("factor"))

    client.kv.put("factor", 7)
    with working(client):
        assert client.work.wait(client.work.submit(work_type, max_attempts=1).work_id, 60).result == 42


def test_a_crash_fails_its_own_item_and_says_how(client: ringrift.Client, programs: Programs, work_type: str) -> None:
    source = """
        def job(work):
            if work.config:
                exec(work.config["code"])
            while not os.path.exists("finish"):
                time.sleep(0.01)
    """
    programs.worker(source, isolate=True, options="at_once=6")
    crashes = {
        "os.kill(os.getpid(), signal.SIGKILL)": "job was killed by SIGKILL",
        "import ctypes, resource; resource.setrlimit(resource.RLIMIT_CORE, (0, 0)); ctypes.string_at(0)": "SIGSEGV",
        "os._exit(0)": "exited with status 0",
        "{}['typo']": "KeyError: 'typo'\nTraceback",
    }
    configs = [{}, *({"code": code} for code in crashes)]
    innocent, *crashing = client.work.submit_many([ringrift.new_work(work_type, it, max_attempts=1) for it in configs])

    for item, error in zip(crashing, crashes.values(), strict=True):
        assert error in client.work.wait(item.work_id, 60).error
    (programs.directory / "finish").touch()
    assert client.work.wait(innocent.work_id, 60).status == "completed"


@pytest.mark.parametrize(
    ("membership", "file"),
    [
        ("0::/pod/box", "pod/box/memory.events"),
        ("0::/pod/box", "memory.events"),
        ("4:memory:/box\n0::/", "memory/box/memory.oom_control"),
    ],
    ids=["v2", "v2-mounted-alone", "v1"],
)
def test_an_oom_kill_is_told_from_another_sigkill(tmp_path: Path, membership: str, file: str) -> None:
    (tmp_path / "cgroup").write_text(membership)
    (tmp_path / file).parent.mkdir(parents=True, exist_ok=True)
    (tmp_path / file).write_text("oom 9\noom_kill 3\n")

    assert oom_kills(tmp_path / "cgroup", tmp_path) == 3
    assert describe_exit(-9, 2, 3).startswith("ran out of memory")
    assert "ran out of memory" in describe_exit(137, 2, 3)
    assert describe_exit(-9, 3, 3) == "was killed by SIGKILL"
    assert "possibly" in describe_exit(-9, None, None)


@pytest.mark.parametrize("cause", ["cancel", "lost-lease"])
def test_an_attempt_that_is_over_ends_with_all_its_processes(
    client: ringrift.Client, programs: Programs, work_type: str, cause: str
) -> None:
    programs.worker(STUBBORN, isolate=True, options="grace=2")
    item = client.work.submit(work_type, {"stubborn": True}, heartbeat_seconds=10, max_attempts=1)
    pids = [programs.marked(name) for name in ("job", "child", "apart")]

    if cause == "cancel":
        client.work.cancel(item.work_id)
    else:
        client.request("POST", f"/work/{item.work_id}/fail", body={"node_id": client.node_id(), "attempt": 1})

    programs.marked("told")
    assert client.work.wait(client.work.submit(work_type).work_id, 60).result == "next"
    assert not any(map(alive, pids))


def test_nothing_outlives_a_killed_worker(client: ringrift.Client, programs: Programs, work_type: str) -> None:
    worker = programs.worker(STUBBORN, isolate=True)
    client.work.submit(work_type, {"stubborn": True})
    pids = [programs.marked(name) for name in ("job", "child", "apart")]

    worker.kill()

    all_end(*pids)


def test_a_program_that_the_function_waits_for_may_save_at_a_shutdown(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    script = MARK + "trap 'sleep 0.5; mark saved; exit 0' TERM; sleep 0.2; mark began; while :; do sleep 0.1; done"
    worker = programs.worker(f"job = lambda work: subprocess.run(['sh', '-c', {script!r}]).returncode", isolate=True)
    item = client.work.submit(work_type, max_attempts=1)
    programs.marked("began")

    worker.terminate()

    assert worker.wait(60) == 0
    assert (programs.directory / "saved").exists()
    given_back(client, item.work_id)


def test_a_job_that_runs_the_workers_file_again_gets_no_second_worker(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    """Lightning starts its other ranks in this way."""
    worker = programs.worker(f"job = lambda work: subprocess.call([{sys.executable!r}, *sys.argv])", isolate=True)

    assert client.work.wait(client.work.submit(work_type).work_id, 60).result == 1
    assert "must not become a worker" in worker.output()
