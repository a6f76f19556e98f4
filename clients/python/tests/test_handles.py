"""Leaders and workers as guests of a program: their handles, its signals, its event loops and its exit."""

import asyncio
import gc
import signal
import threading
import weakref

import pytest

import ringrift
from ringrift.process.hooks import current_owners

from .agents import until
from .programs import alive, given_back
from .test_lead_programs import lead

pytestmark = pytest.mark.usefixtures("environment")


@pytest.mark.parametrize("how", ["close", "aclose", "client"])
def test_closing_waits_for_the_stop(how):
    began, events = threading.Event(), []

    def start(cluster):
        try:
            began.set()
            cluster.sleep(600)
        finally:
            events.append("finally")

    handler = signal.getsignal(signal.SIGTERM)
    with (
        ringrift.Client() as client,
        client.start_leader(start, lambda: events.append("stop"), fenced=True, name=how) as handle,
    ):
        assert began.wait(30) and not handle.wait(0)
        assert signal.getsignal(signal.SIGTERM) is handler
        {"close": handle.close, "aclose": lambda: asyncio.run(handle.aclose()), "client": client.close}[how]()
        assert events == ["stop", "finally"] and handle.wait(0)


def test_an_async_job_runs_on_its_hosts_loop_and_may_close_its_handle(work_type):
    async def main():
        loop = asyncio.get_running_loop()
        async with ringrift.AsyncClient() as client:

            @client.worker(work_type)
            async def job(work):
                await handle.aclose()
                return asyncio.get_running_loop() is loop

            item = await client.work.submit(work_type)
            async with client.start_worker() as handle:
                assert await handle.wait_async(30)
            assert (await client.work.get(item.work_id)).result is True

    asyncio.run(main())


def test_closing_the_client_leaves_a_blocking_lead_running():
    async def main():
        calls = asyncio.Queue()
        async with ringrift.AsyncClient() as client:
            leading = asyncio.create_task(client.lead(calls.put, fenced=True))
            cluster = await calls.get()
        assert not cluster.stopping
        client.stop()
        await leading

    asyncio.run(main())


@pytest.mark.parametrize(("option", "value"), [("at_once", 0), ("grace", -1), ("max_items", 0), ("max_idle", -1)])
def test_an_option_that_is_too_low_is_refused_at_once(option, value):
    with ringrift.Client() as client:
        client.worker("any")(print)
        with pytest.raises(ValueError, match=f"{option}={value}.*or more"):
            client.start_worker(**{option: value})


def test_healthy_work_leaves_no_record_and_no_warning(client, work_type, caplog):
    owners = []

    @client.worker(work_type)
    def use(_):
        with client.lock(work_type):
            owners.extend(map(weakref.ref, current_owners()))

    for _ in range(5):
        use(client.work.submit(work_type))
    with client.start_leader(use, fenced=True):
        assert client.start_worker(max_items=5).wait(30)
        until("all calls", lambda: len(owners) == 5 + 2 * 6)

    # An idle connection keeps the context of the call that opened it.
    client.close()
    until("the release of all records", lambda: gc.collect() >= 0 and not any(owner() for owner in owners))
    assert not [record for record in caplog.records if record.levelname != "INFO"]


def test_bad_arguments_raise_at_once(client):
    client.worker("any")(print)
    with pytest.raises(ValueError, match="at_once=0"):
        client.start_worker(at_once=0)
    with pytest.raises(ValueError, match="name="):
        client.start_leader(print, name="a b")
    with pytest.raises(TypeError, match="not a function"):
        client.start_leader(None)
    with pytest.raises(RuntimeError, match="No event loop"):
        ringrift.AsyncClient().start_leader(print)


@pytest.mark.filterwarnings("ignore:coroutine .* was never awaited")
def test_a_plain_function_may_pass_its_calls_to_the_loop_but_not_drop_them(caplog):
    async def main():
        loop = asyncio.get_running_loop()

        def start(cluster):
            asyncio.run_coroutine_threadsafe(cluster.kv.put("passed", 1), loop).result()
            cluster.sleep(10)

        with pytest.raises(TypeError, match=r"sleep\(\) was never awaited"):
            await ringrift.AsyncClient().start_leader(start, fenced=True).wait_async(10)

    asyncio.run(main())
    assert "The leader has ended with an error" in caplog.text


def test_an_async_client_works_in_one_event_loop_after_another(programs):
    program = programs.python("shared = ringrift.AsyncClient()\nfor _ in range(3): asyncio.run(shared.leader())")
    assert (program.wait(30), program.output()) == (0, "")


@pytest.mark.long
def test_a_function_that_holds_the_gil_goes_on(programs):
    source = "import ctypes\ndef start(c): ctypes.PyDLL(None).sleep(3); c.sleep(1.5); client.stop()"
    program = lead(programs, source, "fenced=True, name='stalls'")
    assert program.wait(20) == 0
    assert "stalled for" in program.output() and program.output().count(" WARNING ") == 1


FUNCTIONS = """
aio = ringrift.AsyncClient()
aio.worker("unused")(print)

def start(c):
    try:
        mark("began")
        c.sleep(600)
    finally:
        time.sleep(0.3)
        print("cleaned")

async def start_async(c):
    try:
        mark("began")
        await asyncio.sleep(600)
    finally:
        await asyncio.sleep(0.3)
        print("cleaned")

async def host(install):
    ending = asyncio.Event()
    install(asyncio.get_running_loop(), ending.set)
    handler = signal.getsignal(signal.SIGTERM)
    tasks = [asyncio.create_task(one) for one in (aio.run(max_idle=0), aio.run(), aio.lead(start_async, fenced=True))]
    await ending.wait()
    await asyncio.gather(*tasks)
    assert signal.getsignal(signal.SIGTERM) is handler

async def beside():
    await asyncio.gather(aio.lead(start_async, fenced=True, grace=1), asyncio.sleep(600))
"""
HOSTS = {
    "alone": ("asyncio.run(aio.lead(start_async, fenced=True))", 0),
    "unhandled": ("asyncio.run(beside())", -signal.SIGTERM),
    "signal": ("asyncio.run(host(lambda _, end: signal.signal(15, lambda *_: end())))", 0),
    "loop": ("asyncio.run(host(lambda loop, end: loop.add_signal_handler(15, end)))", 0),
    "async exit": ("asyncio.run(host(lambda *_: signal.signal(15, lambda *_: sys.exit(7))))", 7),
    "exit": ("signal.signal(15, lambda *_: sys.exit(7)); client.lead(start, fenced=True)", 7),
    "close": ("signal.signal(15, lambda *_: h.close()); h = client.start_leader(start, fenced=True); h.wait()", 0),
}


@pytest.mark.parametrize("host", HOSTS)
def test_sigterm_reaches_both_the_host_and_the_clean_up(programs, host):
    source, status = HOSTS[host]
    program = programs.python(FUNCTIONS + source, PYTHONUNBUFFERED="1")
    programs.marked("began")

    program.terminate()

    assert program.wait(15) == status
    assert "cleaned" in program.output()


WITH_THREADS = """
from concurrent.futures import ThreadPoolExecutor
began, aio = threading.Event(), ringrift.AsyncClient()
options = dict(on_stop=lambda: mark("on_stop"), fenced=True)

def start(c):
    def spin():
        while not c.stopping:
            time.sleep(0.01)
    try:
        threading.Thread(target=spin, daemon=False).start()
        ThreadPoolExecutor().submit(spin)
        child = subprocess.Popen(["sleep", "60"])
        pathlib.Path("child").write_text(str(child.pid))
        began.set()
        child.wait()
    finally:
        mark("finally")

def embed():
    client.start_leader(start, **options)
    began.wait()

async def embed_async(begin=lambda: aio.start_leader(start, **options)):
    begin()
    await asyncio.to_thread(began.wait)

def goes_on():
    time.sleep(0.3)
    assert not os.path.exists("on_stop")
"""
EXITS = {
    "daemon": "threading.Thread(target=client.lead, args=[start], kwargs=options, daemon=True).start(); began.wait()",
    "process": "multiprocessing.get_context('fork').Process(target=embed).start()",
    "fork": "embed(); os.fork() or sys.exit(); os.wait(); goes_on()",
    "host thread": "embed(); threading.Thread(target=goes_on).start()",
    "asyncio": "asyncio.run(embed_async())",
    "idle loop": "asyncio.new_event_loop().run_until_complete(embed_async())",
}


@pytest.mark.parametrize("shape", EXITS)
def test_a_leader_is_stopped_when_its_process_exits(programs, shape):
    program = programs.python(WITH_THREADS + EXITS[shape])

    assert program.wait(20) == 0 and "Traceback" not in program.output()
    assert programs.marked("on_stop") == programs.marked("finally")
    assert not alive(programs.marked("child"))


SLOW_START = """
from ringrift.worker.claim import Claim
async def slow(claim, start=Claim.start):
    await start(claim)
    await asyncio.sleep(1)
Claim.start = slow
"""


@pytest.mark.parametrize(
    "host",
    [
        "client.start_worker(grace=0); began.wait()",
        SLOW_START + "asyncio.run(embed_async(lambda: aio.start_worker(max_items=1)))",
    ],
    ids=["thread", "loop"],
)
def test_a_job_is_given_back_when_its_process_exits(client, programs, work_type, host):
    item = client.work.submit(work_type)
    program = programs.python(f"{WITH_THREADS}\nfor one in client, aio: one.worker({work_type!r})(start)\n{host}")

    assert program.wait(20) == 0 and programs.marked("finally")
    assert not alive(programs.marked("child"))
    given_back(client, item.work_id)
