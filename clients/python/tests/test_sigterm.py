"""A job that handles SIGTERM itself completes its item only if it says that it has finished."""

import os
import signal
import sys

import pytest

import ringrift

from .agents import until
from .programs import Programs

# Each way is a job. All of them run at once, and wait for the file `go`.
FUNCTIONS = """
from signal import signal as install

def wait(work):
    mark(work.config["way"])
    while not os.path.exists("go"):
        time.sleep(0.01)

def handles(work):
    '''Hugging Face's Trainer puts the old handler back before it returns.'''
    got = []
    before = install(signal.SIGTERM, lambda *_: got.append(1))
    mark(work.config["way"])
    while not got:
        time.sleep(0.01)
    install(signal.SIGTERM, before)
    return {"loss": 0.5}

def handles_and_watches(work):
    assert not work.stopping
    return handles(work)

def handles_and_returns_a_model(work):
    handles(work)
    return object()

def handles_and_exits(work):
    handles(work)
    sys.exit(0)

def handles_and_raises(work):
    handles(work)
    raise RuntimeError("preempted")

async def handles_in_asyncio(work):
    got = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, got.set)
    mark(work.config["way"])
    await got.wait()
    return 1

def says_finished(work):
    handles(work)
    work.finished()

def ignores(work):
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    wait(work)

def watches(work):
    assert not work.stopping
    wait(work)

def catches_interrupted(work):
    try:
        mark(work.config["way"])
        time.sleep(600)
    except BaseException:
        return "partial"

def job(work):
    return globals()[work.config["way"]](work)
"""

PROGRAMS = """
way=$(echo "$RINGRIFT_WORK_CONFIG" | cut -d '"' -f 4)
report() { echo 1 > "$RINGRIFT_WORK_RESULT_FILE"; }
wait_for_go() { until [ -e go ]; do sleep 0.1; done; }
case $way in
    dies) ;;
    exits) trap 'exit 0' TERM ;;
    reports) trap 'report; exit 0' TERM ;;
    gives_up) trap 'exit 64' TERM ;;
    says_finished) trap 'report; touch "$RINGRIFT_WORK_FINISHED_FILE"; exit 0' TERM ;;
    says_finished_and_fails) trap 'touch "$RINGRIFT_WORK_FINISHED_FILE"; exit 1' TERM ;;
    ignores) trap '' TERM; mark $way; wait_for_go; exit 0 ;;
    wrapper_ignores) trap '' TERM; mark pid
        "$PYTHON" -c "import os, signal; signal.signal(15, lambda *_: os._exit(0)); os.rename('pid', '$way'); signal.pause()"
        report; exit 0 ;;
    wrapper_goes_on) trap '' TERM; mark $way
        "$PYTHON" -c "if True:
            import os, signal, sys
            signal.signal(15, lambda *_: os._exit(0))
            print(1, file=open(sys.argv[1], 'w'), flush=True)
            signal.pause()" "$RINGRIFT_WORK_PROGRESS_FILE"
        mark alone; sleep 1; report; exit 0 ;;
esac
mark $way
while :; do sleep 0.1; done
"""


def begin(client: ringrift.Client, programs: Programs, work_type: str, ways: list[str]) -> dict[str, int]:
    """Returns the pid of each job, once all of them run."""
    client.work.submit_many(
        [ringrift.new_work(work_type, {"way": way}, work_id=f"{work_type}-{way}", max_attempts=1) for way in ways]
    )
    pids = {way: programs.marked(way) for way in ways}
    until("their start", lambda: len(list(client.work.list("running", work_type=work_type))) == len(ways))
    return pids


def outcomes(client: ringrift.Client, work_type: str) -> dict[str, str]:
    return {
        item.config["way"]: "given back"
        if (item.status, item.attempts, item.interruptions) == ("pending", 0, 1)
        else item.status
        for item in client.work.list(work_type=work_type)
    }


def test_isolated_functions_at_a_shutdown(client: ringrift.Client, programs: Programs, work_type: str) -> None:
    expected = {
        **dict.fromkeys(
            ["handles", "handles_and_watches", "handles_and_returns_a_model", "catches_interrupted"], "given back"
        ),
        **dict.fromkeys(["says_finished", "ignores", "watches"], "completed"),
    }
    worker = programs.worker(FUNCTIONS, isolate=True, options="at_once=7, grace=60")
    begin(client, programs, work_type, list(expected))

    worker.terminate()
    worker.logged("was given back")
    (programs.directory / "go").touch()

    assert worker.wait(60) == 0
    assert outcomes(client, work_type) == expected


def test_isolated_functions_that_somebody_else_signals(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    ways = ["handles", "handles_and_exits", "handles_and_raises", "handles_in_asyncio"]
    programs.worker(FUNCTIONS, isolate=True, options="at_once=4")
    pids = begin(client, programs, work_type, ways)
    client.work.pause(work_type)

    for pid in pids.values():
        os.kill(pid, signal.SIGTERM)

    until("their end", lambda: "running" not in outcomes(client, work_type).values())
    assert outcomes(client, work_type) == dict.fromkeys(ways, "given back")


def test_a_coroutine_that_replaces_the_workers_handler(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    main = f"""
async def main():
    async with ringrift.AsyncClient() as inside:
        inside.worker({work_type!r})(handles_in_asyncio)
        await inside.run()

sys.exit(asyncio.run(main()))
"""
    worker = programs.worker(FUNCTIONS + main)
    begin(client, programs, work_type, ["async"])

    worker.terminate()

    assert worker.wait(60) == 0
    assert outcomes(client, work_type) == {"async": "given back"}


def test_a_thread_that_catches_its_interruption(client: ringrift.Client, programs: Programs, work_type: str) -> None:
    worker = programs.worker(FUNCTIONS.replace("time.sleep(600)", "wait(work)"), options="grace=0")
    begin(client, programs, work_type, ["catches_interrupted"])

    worker.terminate()

    assert worker.wait(60) == 0
    assert outcomes(client, work_type) == {"catches_interrupted": "given back"}


@pytest.mark.parametrize("target", ["worker", "group"])
def test_programs(
    client: ringrift.Client, programs: Programs, work_type: str, monkeypatch: pytest.MonkeyPatch, target: str
) -> None:
    cut_short = ["dies", "exits", "reports", "gives_up", "says_finished_and_fails"]
    # The worker must have seen a wrapper's program before somebody else's signal ends it; the next test waits for that.
    cut_short += ["wrapper_ignores"] if target == "worker" else []
    expected = {**dict.fromkeys(cut_short, "given back"), "says_finished": "completed", "ignores": "completed"}
    monkeypatch.setenv("PYTHON", sys.executable)
    worker = programs.run(PROGRAMS, "--at-once=8", "--give-up-on=64", "--grace=60")
    pids = begin(client, programs, work_type, list(expected))
    client.work.pause(work_type)

    if target == "worker":
        worker.terminate()
    else:
        for pid in pids.values():
            os.killpg(pid, signal.SIGTERM)
    until("the end of the others", lambda: list(outcomes(client, work_type).values()).count("running") == 1)
    (programs.directory / "go").touch()

    until("their end", lambda: "running" not in outcomes(client, work_type).values())
    assert outcomes(client, work_type) == expected


def test_a_wrapped_program_that_is_gone_before_the_worker_learns_of_the_signal(
    client: ringrift.Client, programs: Programs, work_type: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PYTHON", sys.executable)
    worker = programs.run(PROGRAMS)
    (pid,) = begin(client, programs, work_type, ["wrapper_goes_on"]).values()
    client.work.pause(work_type)
    until("the program's progress", lambda: client.work.get(f"{work_type}-wrapper_goes_on").progress)

    os.kill(worker.pid, signal.SIGSTOP)
    os.killpg(pid, signal.SIGTERM)
    programs.marked("alone")
    os.kill(worker.pid, signal.SIGCONT)

    until("its end", lambda: "running" not in outcomes(client, work_type).values())
    assert outcomes(client, work_type) == {"wrapper_goes_on": "given back"}


def test_a_script_that_signals_its_own_group_is_not_cut_short(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    item = client.work.submit(work_type)

    programs.run("trap : TERM; sleep 600 & sleep 0.2; kill 0; exit 0", "--max-items=1").wait(60)

    assert client.work.get(item.work_id).status == "completed"
