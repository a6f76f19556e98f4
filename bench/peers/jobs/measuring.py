"""Starts workers, measures their CPU, and formats the rows of the tables."""

import os
import statistics
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

HERE = Path(__file__).parent


def cpu_seconds(pids: Sequence[int]) -> float:
    """Of these processes and this one."""
    stats = (Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split() for pid in [*pids, os.getpid()])
    return sum(int(stat[11]) + int(stat[12]) for stat in stats) / os.sysconf("SC_CLK_TCK")


@contextmanager
def worker(command: Sequence[str], log: Path, **variables: str) -> Iterator[int]:
    with log.open("w") as output:
        process = subprocess.Popen(
            command,
            cwd=HERE,
            env=os.environ | variables,
            stdout=output,
            stderr=output,
        )
        try:
            yield process.pid
        finally:
            process.kill()
            process.wait()


def row(what: str, ours: Sequence[float], theirs: Sequence[float], digits: int) -> str:
    ratios = [our / their for our, their in zip(ours, theirs, strict=True)]
    return (
        f"| {what} | {statistics.median(theirs):.{digits}f} | {statistics.median(ours):.{digits}f} "
        f"| {statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f}) | {ratios[0]:.2f} |"
    )
