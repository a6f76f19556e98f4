"""Programs as users write them, for the agent's ProgramHistory. $SHAPE names the function that runs."""

import asyncio
import ctypes
import logging
import os
import signal
import subprocess
import sys
import threading
import time
import uuid
from collections.abc import AsyncIterator, Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import asynccontextmanager, suppress
from typing import Any
from wsgiref.simple_server import demo_app

import ringrift

SHAPE, NODE = os.environ["SHAPE"], os.environ["RINGRIFT_NODE_ID"]
GRACE, TTL = int(os.environ["GRACE"]), int(os.environ["TTL"])
WITNESS = os.open(os.environ["WITNESS"], os.O_WRONLY | os.O_APPEND)
STEP_SECONDS = 0.1
# A batch cannot be interrupted, but ends within the grace.
BATCH_SECONDS = 0.75 * GRACE


class Run:
    """One call of a lead function, or one hold of the lock. It asks for its token at each write, as users do."""

    def __init__(self, token: Callable[[], int]) -> None:
        self.name = uuid.uuid4().hex[:12]
        self.token = token

    def write(self) -> None:
        os.write(WITNESS, f"write {SHAPE} {NODE} {self.name} {self.token()}\n".encode())

    def work(self, seconds: float = float("inf")) -> None:
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.write()
            time.sleep(STEP_SECONDS)

    async def work_async(self, seconds: float = float("inf")) -> None:
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.write()
            await asyncio.sleep(STEP_SECONDS)


def leading(cluster: Any) -> Run:
    return Run(lambda: cluster.epoch)


def lead(start: Callable[[ringrift.Client], Any], **options: Any) -> None:
    ringrift.Client().lead(start, grace=GRACE, **options)


def work_and_flush(cluster: ringrift.Client) -> None:
    run = leading(cluster)
    try:
        run.work()
    finally:
        run.work(0.4)


def python_loop() -> None:
    lead(work_and_flush, release_on_return=True)


def python_fenced() -> None:
    lead(work_and_flush, fenced=True)


def python_two_processes() -> None:
    lead(work_and_flush, name="history")


def python_to_thread() -> None:
    async def start(cluster: ringrift.AsyncClient) -> None:
        run = leading(cluster)
        while True:
            await asyncio.to_thread(run.work, BATCH_SECONDS)

    asyncio.run(ringrift.AsyncClient().lead(start, grace=GRACE))


def python_executor() -> None:
    pool = ThreadPoolExecutor()

    def start(cluster: ringrift.Client) -> None:
        run = leading(cluster)
        while True:
            batch = pool.submit(run.work, BATCH_SECONDS)
            while not batch.done():
                time.sleep(STEP_SECONDS)

    lead(start)


def run_writer(cluster: Any) -> None:
    run = leading(cluster)
    subprocess.run(os.environ["WRITER"], env={**os.environ, "RUN": run.name, "TOKEN": str(run.token())})


def python_subprocess() -> None:
    lead(run_writer)


def python_raises() -> None:
    failed_epochs: set[int] = set()

    def start(cluster: ringrift.Client) -> None:
        run = leading(cluster)
        if run.token() not in failed_epochs:
            failed_epochs.add(run.token())
            raise ConnectionError("The database is not ready.")
        run.work()

    lead(start)


def python_keeps_failing() -> None:
    def start(cluster: ringrift.Client) -> None:
        leading(cluster).work(0.3)
        raise OSError("The disk is full.")

    lead(start)


def python_sleeps() -> None:
    """A thread writes in place of the sleeping function, until `on_stop`."""
    stops: list[threading.Event] = []

    def write_until(run: Run, stop: threading.Event) -> None:
        while not stop.wait(STEP_SECONDS):
            run.write()

    def start(cluster: ringrift.Client) -> None:
        stops.append(stop := threading.Event())
        threading.Thread(target=write_until, args=(leading(cluster), stop), daemon=True).start()
        time.sleep(3600)

    lead(start, on_stop=lambda: stops.pop().set())


def python_coroutine() -> None:
    async def start(cluster: Any) -> None:
        await leading(cluster).work_async()

    lead(start)


def python_uvicorn() -> None:
    import fastapi
    import uvicorn

    async def start(cluster: ringrift.AsyncClient) -> None:
        run = leading(cluster)
        try:
            await run.work_async()
        finally:
            await run.work_async(0.4)

    @asynccontextmanager
    async def lifespan(app: fastapi.FastAPI) -> AsyncIterator[None]:
        async with ringrift.AsyncClient() as client, client.start_leader(start, grace=GRACE, release_on_return=True):
            yield

    uvicorn.run(fastapi.FastAPI(lifespan=lifespan), host="127.0.0.1", port=0)


def wsgi_app() -> Any:
    """Each of gunicorn's workers calls this. Nobody closes the handle."""
    ringrift.Client().start_leader(run_writer, grace=GRACE, name="history")
    return demo_app


def python_gunicorn() -> None:
    from gunicorn.app.wsgiapp import run

    sys.argv[1:] = ["--workers=2", "--bind=127.0.0.1:0", "--no-control-socket", "__main__:wsgi_app()"]
    run()


def python_django() -> None:
    import django
    from django.conf import settings
    from django.core.management import BaseCommand

    class Command(BaseCommand):
        requires_system_checks = ()

        def handle(self, **options: Any) -> None:
            client = ringrift.Client()
            client.worker("history")(lambda work: None)
            with client.start_leader(work_and_flush, grace=GRACE, release_on_return=True):
                client.run()

    settings.configure()
    django.setup()
    Command().run_from_argv(["manage.py", "work"])


def python_daemon_thread() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    threading.Thread(target=lead, args=(run_writer,), daemon=True).start()
    while True:
        time.sleep(STEP_SECONDS)


def python_wait_for() -> None:
    async def start(cluster: ringrift.AsyncClient) -> None:
        await asyncio.wait_for(asyncio.to_thread(run_writer, cluster), 3600)

    asyncio.run(ringrift.AsyncClient().lead(start, grace=GRACE))


def python_logging() -> None:
    class SlowHandler(logging.Handler):
        """Its lock is nearly always held or waited for, at little cost in CPU."""

        def emit(self, record: logging.LogRecord) -> None:
            time.sleep(0.02)

    rows = logging.getLogger("rows")
    rows.propagate = False
    rows.addHandler(SlowHandler())

    def log_requests() -> None:
        while True:
            rows.info("request")
            time.sleep(0.001)

    def start(cluster: ringrift.Client) -> None:
        run = leading(cluster)
        while True:
            rows.info("row")
            run.write()

    threading.Thread(target=log_requests, daemon=True).start()
    lead(start)


def python_stall() -> None:
    def start(cluster: ringrift.Client) -> None:
        ctypes.PyDLL(None).sleep(3)  # This call holds the GIL.
        run = leading(cluster)
        while True:
            run.write()
            cluster.sleep(STEP_SECONDS)

    lead(start)


def hold_seconds(token: int) -> float:
    """Some holds outlast the lock's time to live, so that renewals and losses matter."""
    return TTL + 1 if token % 59 == 58 else 0.4


def python_threads_lock() -> None:
    lock = ringrift.Client().lock("history", ttl=TTL)

    def take_turns() -> None:
        while True:
            with suppress(ringrift.RingRiftError), lock:
                Run(lambda: lock.token).work(hold_seconds(lock.token))
            time.sleep(STEP_SECONDS)

    for _ in range(2):
        threading.Thread(target=take_turns, daemon=True).start()
    take_turns()


def python_tasks_lock() -> None:
    async def take_turns(lock: ringrift.AsyncLock) -> None:
        while True:
            with suppress(ringrift.RingRiftError):
                async with lock:
                    await Run(lambda: lock.token).work_async(hold_seconds(lock.token))
            await asyncio.sleep(STEP_SECONDS)

    async def main() -> None:
        lock = ringrift.AsyncClient().lock("history", ttl=TTL)
        await asyncio.gather(*(take_turns(lock) for _ in range(3)))

    asyncio.run(main())


if __name__ == "__main__":
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(process)d %(message)s")
    globals()[SHAPE.lower()]()
