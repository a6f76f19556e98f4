"""Fits a line to points, step by step, as a long training would: whoever takes over goes on from the last checkpoint.

CHECKPOINTS=/data python train.py
ringrift work add train '{"epochs": 1000}'
"""

import json
import os
import time
from pathlib import Path
from typing import Any

import ringrift

CHECKPOINTS = Path(os.environ.get("CHECKPOINTS", "checkpoints"))
POINTS = [(x / 10, 3 * x / 10 + 1) for x in range(10)]

client = ringrift.Client()


@client.worker("train")
def train(work: ringrift.Work) -> dict[str, Any]:
    file = CHECKPOINTS / f"{work.uid}.json"
    state = json.loads(file.read_text()) if file.exists() else {"epoch": 0, "slope": 0.0, "offset": 0.0}
    while state["epoch"] < work.config["epochs"]:
        state = step(state)
        if state["epoch"] % 10 == 0 or work.stopping:
            # Ends this function by an exception where the work is somebody else's by now: nothing of theirs is written over.
            work.progress({"epoch": state["epoch"], "loss": state["loss"]})
            save(file, work.attempt, state)
        if work.stopping:
            raise ringrift.Retry("its pod is being replaced")
    return {**state, "attempt": work.attempt}


def step(state: dict[str, Any]) -> dict[str, Any]:
    """One epoch: in earnest, hours on a GPU."""
    time.sleep(0.01)
    errors = [(x, state["slope"] * x + state["offset"] - y) for x, y in POINTS]
    return {
        "epoch": state["epoch"] + 1,
        "slope": state["slope"] - 0.2 * sum(error * x for x, error in errors) / len(errors),
        "offset": state["offset"] - 0.2 * sum(error for _, error in errors) / len(errors),
        "loss": sum(error**2 for _, error in errors) / len(errors),
    }


def save(file: Path, attempt: int, state: dict[str, Any]) -> None:
    """Whole or not at all: a file that is half written when its writer dies is never read."""
    file.parent.mkdir(parents=True, exist_ok=True)
    new = file.with_suffix(f".{attempt}")
    new.write_text(json.dumps(state))
    new.replace(file)


if __name__ == "__main__":
    client.run()
