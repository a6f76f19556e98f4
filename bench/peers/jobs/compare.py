"""Measures RingRift and Celery in turn, and prints a table. bench/celery starts the servers."""

import argparse
import statistics
import sys
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field
from pathlib import Path

import celery_worker
from measuring import cpu_seconds, row, worker

import ringrift

SINGLE_JOBS = 300
SWEEP_JOBS = 3000
WORKER_START_SECONDS = 5


@dataclass
class System:
    """A system under test. Each list of results has one value for each round."""

    name: str
    one: Callable[[int], int]
    sweep: Callable[[int], list[int]]
    pids: Sequence[int]
    latency_ms: list[float] = field(default_factory=list)
    rate: list[float] = field(default_factory=list)
    cpu_ms: list[float] = field(default_factory=list)

    def measure_latency(self) -> None:
        took = []
        for number in range(SINGLE_JOBS):
            began = time.perf_counter()
            assert self.one(number) == number
            took.append((time.perf_counter() - began) * 1000)
        self.latency_ms.append(statistics.median(took))

    def measure_rate(self) -> None:
        cpu, began = cpu_seconds(self.pids), time.perf_counter()
        assert self.sweep(SWEEP_JOBS) == list(range(SWEEP_JOBS))
        self.rate.append(SWEEP_JOBS / (time.perf_counter() - began))
        self.cpu_ms.append((cpu_seconds(self.pids) - cpu) * 1000 / SWEEP_JOBS)


def start_ringrift(stack: ExitStack, options: argparse.Namespace) -> System:
    urls = options.followers.split(",")
    command = [sys.executable, "ringrift_worker.py", "nothing"]
    workers = [
        stack.enter_context(worker(command, options.logs / f"ringrift-{number}.log", RINGRIFT_URL=url))
        for number, url in enumerate(urls)
    ]
    work = stack.enter_context(ringrift.Client(urls[0])).work
    return System(
        "RingRift",
        lambda number: work.wait(work.submit("nothing", {"number": number}).work_id).result,
        lambda count: list(work.map("nothing", ({"number": number} for number in range(count)))),
        [*map(int, options.agent_pids.split(",")), *workers],
    )


def start_celery(stack: ExitStack, options: argparse.Namespace) -> System:
    # The solo pool runs jobs in the worker's own process, as RingRift does, and is Celery's fastest for empty jobs.
    command = ["-m", "celery", "-A", "celery_worker", "worker", "--pool=solo", "--without-gossip", "--without-mingle"]
    workers = [
        stack.enter_context(
            worker([sys.executable, *command, f"--hostname={name}"], options.logs / f"celery-{name}.log")
        )
        for name in "ab"
    ]

    def sweep(count: int) -> list[int]:
        results = [celery_worker.nothing.delay(number) for number in range(count)]
        return [result.get(timeout=60) for result in results]

    return System(
        "Celery",
        lambda number: celery_worker.nothing.delay(number).get(timeout=60),
        sweep,
        [options.redis_pid, *workers],
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, required=True)
    parser.add_argument("--logs", type=Path, required=True)
    parser.add_argument("--followers", required=True, help="two URLs, with a comma between them")
    parser.add_argument("--agent-pids", required=True)
    parser.add_argument("--redis-pid", type=int, required=True)
    options = parser.parse_args()
    with ExitStack() as stack:
        celery, ours = start_celery(stack, options), start_ringrift(stack, options)
        time.sleep(WORKER_START_SECONDS)
        for _ in range(options.rounds):
            for measure in (System.measure_latency, System.measure_rate):
                measure(celery)
                measure(ours)
    print(
        "| median of the rounds | Celery | RingRift | ratio (range) | ratio in the first round |\n|---|---|---|---|---|"
    )
    print(row(f"one job from submit to result, p50 of {SINGLE_JOBS}, ms", ours.latency_ms, celery.latency_ms, 1))
    print(row(f"{SWEEP_JOBS:,} jobs from the first submit to the last result, per second", ours.rate, celery.rate, 0))
    print(row("CPU of all processes for each of these jobs, ms", ours.cpu_ms, celery.cpu_ms, 2))


if __name__ == "__main__":
    main()
