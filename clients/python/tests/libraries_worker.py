"""A worker whose jobs use the usual libraries for child processes and for results."""

import concurrent.futures
import multiprocessing
import sys
from typing import Any

import joblib
import numpy
import pandas
import torch
from torch.utils.data import DataLoader

import ringrift

client = ringrift.Client()
NUMBERS = range(8)


def square(number: int) -> int:
    return number * number


class Squares:
    def __len__(self) -> int:
        return len(NUMBERS)

    def __getitem__(self, index: int) -> int:
        return square(index)


@client.worker("processes", isolate="isolated" in sys.argv)
def processes(work: ringrift.Work) -> list[Any]:
    if work.config["reads_stopping"] and work.stopping:
        raise ringrift.Retry
    results: list[Any] = []
    # The end of a pool and of a loader's epoch is where an inherited signal handler would hang.
    for _ in range(20):
        with multiprocessing.Pool(4) as pool:
            results.append(pool.map(square, NUMBERS))
        results.append(torch.cat(list(DataLoader(Squares(), batch_size=2, num_workers=2))))
    with concurrent.futures.ProcessPoolExecutor(2) as executor:
        results.append(list(executor.map(square, NUMBERS)))
    for backend in ("loky", "multiprocessing"):
        results.append(joblib.Parallel(2, backend=backend)(map(joblib.delayed(square), NUMBERS)))
    return results


@client.worker("values")
def values(work: ringrift.Work) -> Any:
    fold = pandas.DataFrame({"loss": [0.5, 1.5]})
    rows = numpy.array([(1, "2030-01-02"), (2, "2030-01-03")], dtype=[("step", "i8"), ("day", "M8[D]")])
    return {
        "folds": pandas.concat([fold, fold]),
        "renumbered": pandas.concat([fold, fold], ignore_index=True),
        "mean": fold.mean(),
        "rows": rows,
        "row": rows[0],
        "records": fold.to_records(),
        "masked": numpy.ma.array([1, 2], mask=[False, True]),
    }[work.config["name"]]


if __name__ == "__main__":
    client.run()
