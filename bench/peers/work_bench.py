"""A worker whose functions do nothing: how long passes between two of them, with RingRift's client and by hand with Redis' streams and lists.

Arguments: a directory, how many rounds, seconds of warm-up, seconds that are measured.
"""

import asyncio
import itertools
import os
import statistics
import subprocess
import sys
import time
from pathlib import Path

import redis

import ringrift
from tests.agents import TOKEN, Cluster, free_ports, until

BATCH = 1000


class Clock:
    """Notes when each function begins, and says when it is enough."""

    def __init__(self, warm, measured):
        self.begin = time.perf_counter() + warm
        self.end = self.begin + measured
        self.last = time.perf_counter()
        self.took = []

    def tick(self):
        now = time.perf_counter()
        if now > self.begin:
            self.took.append((now - self.last) * 1000)
        self.last = now
        return now < self.end

    def skip(self):
        self.last = time.perf_counter()


def disk(directory):
    """Milliseconds of an append of 160 bytes with its sync."""
    took = []
    file = os.open(directory / "synced", os.O_CREAT | os.O_WRONLY | os.O_APPEND)
    for _ in range(200):
        began = time.perf_counter()
        os.write(file, b"x" * 160)
        os.fdatasync(file)
        took.append((time.perf_counter() - began) * 1000)
    return statistics.median(took)


def ringrift_(urls, clock):
    """Work is handed in by the function itself where it runs short; that time is not counted."""
    client = ringrift.AsyncClient(urls, token=TOKEN)

    async def run():
        left = 0

        @client.worker("nothing")
        async def nothing(work):
            nonlocal left
            if not clock.tick():
                worker.stop()
            left -= 1
            if left < 10:
                await client.work.submit_many([ringrift.new_work("nothing") for _ in range(BATCH)])
                left += BATCH
                clock.skip()
            return {"loss": 0.1}

        async with client:
            await client.work.submit("nothing")
            worker = await client.make_worker(1, 5.0)
            await worker.run()

    asyncio.run(run())


def streams(server, clock):
    server.xgroup_create("work", "workers", mkstream=True)
    for number in itertools.count():
        if number % BATCH == 0:
            with server.pipeline() as many:
                for _ in range(BATCH):
                    many.xadd("work", {"type": "nothing"})
                many.execute()
            clock.skip()
        [[_, [[piece, _]]]] = server.xreadgroup("workers", "a", {"work": ">"}, count=1, block=1000)
        if not clock.tick():
            return
        with server.pipeline(transaction=True) as both:
            both.hset("results", piece, '{"loss": 0.1}').xack("work", "workers", piece).execute()


def lists(server, clock):
    for number in itertools.count():
        if number % BATCH == 0:
            server.rpush("waiting", *(f"{number + i}" for i in range(BATCH)))
            clock.skip()
        piece = server.blmove("waiting", "held-by-a", 1, "LEFT", "RIGHT")
        if not clock.tick():
            return
        with server.pipeline(transaction=True) as both:
            both.hset("results", piece, '{"loss": 0.1}').lrem("held-by-a", 1, piece).execute()


def by_redis(how, directory, clock):
    [port] = free_ports(1)
    directory.mkdir()
    options = ["--port", str(port), "--bind", "127.0.0.1", "--dir", str(directory), "--save", "", "--appendonly", "yes"]
    process = subprocess.Popen(["redis-server", *options, "--appendfsync", "always"], stdout=subprocess.DEVNULL)
    server = redis.Redis(port=port)
    try:

        def answers():
            try:
                return server.ping()
            except redis.ConnectionError:
                return None

        until("Redis", answers)
        how(server, clock)
    finally:
        process.terminate()
        process.wait()


def main():
    directory, rounds, warm, measured = Path(sys.argv[1]), int(sys.argv[2]), float(sys.argv[3]), float(sys.argv[4])
    print(f"disk     append and sync of 160 bytes: {disk(directory):.2f} ms p50", flush=True)
    found = {"RingRift": [], "Redis streams": [], "Redis lists": []}
    for number in range(rounds):
        for system, results in found.items():
            here = directory / f"{system.replace(' ', '-')}-{number}"
            if system == "RingRift":
                here.mkdir()
                with Cluster(here, 3).running() as cluster:
                    clock = Clock(warm, measured)
                    ringrift_(cluster.leader().url, clock)
            else:
                clock = Clock(warm, measured)
                by_redis(streams if system == "Redis streams" else lists, here, clock)
            results.append(statistics.quantiles(clock.took, n=100))
    print("| system | p50, ms | p99, ms | of Redis streams' |\n|---|---|---|---|")
    for system, results in found.items():
        ratios = [own[49] / other[49] for own, other in zip(results, found["Redis streams"], strict=True)]
        cells = [[of[49] for of in results], [of[98] for of in results], ratios]
        print(
            f"| {system} | "
            + " | ".join(f"{statistics.median(c):.2f} ({min(c):.2f}-{max(c):.2f})" for c in cells)
            + " |"
        )


main()
