"""Measures the last release and this version in turn, and prints a table. bench/jobs starts the agents.

Each client has a program. With the argument "work" it is a worker. Otherwise it reads lines "COUNT BYTES", runs one
job or a sweep with results of that size, and answers with the total size of the results.
"""

import argparse
import os
import statistics
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from measuring import HERE, row, worker

SMALL, LARGE = 100, 500_000
# For each size of a result: the number of single jobs, and of the jobs in a sweep. The command starts a process for each.
COUNTS = {
    "Python": {SMALL: (50, 1500), LARGE: (15, 80)},
    "Java": {SMALL: (50, 1500), LARGE: (15, 80)},
    "command": {SMALL: (3, 150), LARGE: (3, 80)},
}


@contextmanager
def client(name: str, libraries: str, directory: str, sources: str, followers: str) -> Iterator[subprocess.Popen[str]]:
    """Starts two workers, and yields the program that submits."""
    command = {
        "Python": [sys.executable, "jobs.py"],
        "Java": ["java", "-XX:TieredStopAtLevel=1", "-cp", f"{directory}/classes:{libraries}", "Jobs"],
        "command": ["bash", "jobs.sh"],
    }[name]
    variables = {"PYTHON": sys.executable, "PYTHONPATH": f"{sources}/clients/python/src"}
    urls = followers.split(",")
    with ExitStack() as stack:
        for number, url in enumerate(urls):
            log = Path(directory, f"{name}-worker-{number}.log")
            stack.enter_context(worker([*command, "work"], log, RINGRIFT_URL=url, **variables))
        errors = stack.enter_context(Path(directory, f"{name}.log").open("w"))
        environment = {**os.environ, **variables, "RINGRIFT_URL": urls[0]}
        pipe = subprocess.PIPE
        yield stack.enter_context(
            subprocess.Popen(command, cwd=HERE, env=environment, stdin=pipe, stdout=pipe, stderr=errors, text=True)
        )


def milliseconds(program: subprocess.Popen[str], count: int, size: int) -> float:
    """Returns the time for each job, from the first submission to the last result."""
    assert program.stdin and program.stdout
    began = time.perf_counter()
    print(count, size, file=program.stdin, flush=True)
    received = program.stdout.readline().strip()
    if received != str(count * size):
        sys.exit(f"{count} results of {size} bytes came to '{received}' bytes; see the logs in target/bench/jobs")
    return (time.perf_counter() - began) * 1000 / count


def compare(what: str, programs: list[subprocess.Popen[str]], rounds: int, calls: int, count: int, size: int) -> None:
    times: dict[subprocess.Popen[str], list[float]] = {program: [] for program in programs}
    for number in range(rounds):
        for program in reversed(programs) if number % 2 else programs:
            times[program].append(statistics.median(milliseconds(program, count, size) for _ in range(calls)))
    released, today = times.values()
    print(row(f"{what}, results of {size:,} bytes", today, released, 1), flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, required=True)
    parser.add_argument("--percent", type=int, required=True)
    parser.add_argument("--libraries", required=True, help="the Java client's class path")
    parser.add_argument("--version", nargs=3, action="append", metavar=("DIRECTORY", "SOURCES", "FOLLOWERS"))
    options = parser.parse_args()
    print(
        "| ms for each job | last release | today | ratio (range) | ratio in the first round |\n|---|---|---|---|---|"
    )
    for name, sizes in COUNTS.items():
        with ExitStack() as stack:
            programs = [stack.enter_context(client(name, options.libraries, *version)) for version in options.version]
            for size, counts in sizes.items():
                singles, sweep = (max(2, count * options.percent // 100) for count in counts)
                for program in programs:
                    milliseconds(program, max(2, sweep // 4), size)  # This waits for the workers, and warms up.
                compare(f"{name}: {singles} single jobs", programs, options.rounds, singles, 1, size)
                compare(f"{name}: a sweep of {sweep:,}", programs, options.rounds, 1, sweep, size)


if __name__ == "__main__":
    main()
