"""Leaders and workers as guests of a program: their handles, its signals, its event loops and its exit."""

import asyncio
import signal
import threading

import pytest

import ringrift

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
    with ringrift.Client() as client, client.start_leader(start, lambda: events.append("stop"), fenced=True) as handle:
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
