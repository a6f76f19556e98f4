"""Calls do not wait for the application's threads, or for longer than they were told to."""

import asyncio
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

import ringrift

from .agents import TOKEN, Cluster, free_ports


def test_a_lock_needs_no_thread_of_the_default_executor(cluster: Cluster, work_type: str) -> None:
    async def main() -> None:
        loop, done = asyncio.get_running_loop(), threading.Event()
        loop.set_default_executor(ThreadPoolExecutor(1))
        loop.run_in_executor(None, done.wait)
        client = ringrift.AsyncClient(cluster.urls.replace("127.0.0.1", "localhost"), token=TOKEN)
        try:
            async with client.lock(work_type, wait=0) as lock:
                assert lock.token > 0
        finally:
            done.set()

    asyncio.run(main())


def test_a_limited_wait_without_an_agent_ends_after_retry_for() -> None:
    began = time.monotonic()
    with (
        ringrift.Client(f"http://127.0.0.1:{free_ports(1)[0]}") as client,
        pytest.raises(ringrift.AgentUnreachable),
        client.lock("a", wait=0.1, retry_for=0.5),
    ):
        pass

    assert time.monotonic() - began < 10
