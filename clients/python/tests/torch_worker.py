"""A worker that trains with PyTorch in the usual ways. Under torchrun, this file is the training script."""

import itertools
import os
from pathlib import Path
from typing import Any

import numpy
import torch
import torch.distributed
import torch.multiprocessing
from torch.utils.data import DataLoader

import ringrift

client = ringrift.Client()


class Points:
    """Spawned processes have to find this class in the main module."""

    def __len__(self) -> int:
        return 64

    def __getitem__(self, index: int) -> tuple[Any, Any]:
        Path(f"pid-{os.getpid()}").touch()
        x = torch.tensor([index / 64])
        return x, 3 * x + 1


def step(model: Any, x: Any, y: Any) -> Any:
    loss = torch.nn.functional.mse_loss(model(x), y)
    model.zero_grad()
    loss.backward()
    with torch.no_grad():
        for parameter in model.parameters():
            parameter -= 0.1 * parameter.grad
    return loss


@client.worker("loader", isolate=True)
def train(work: ringrift.Work) -> dict[str, Any]:
    model, checkpoint = torch.nn.Linear(1, 1), Path(f"{work.id}.pt")
    if resumed := checkpoint.exists():
        model.load_state_dict(torch.load(checkpoint))
    loader = DataLoader(
        Points(), batch_size=8, num_workers=2, multiprocessing_context=work.config["context"], persistent_workers=True
    )
    for epoch in range(50) if resumed else itertools.count():
        for x, y in loader:
            loss = step(model, x, y)
            if work.stopping:
                torch.save(model.state_dict(), checkpoint)
                raise ringrift.Retry
        work.progress({"epoch": epoch, "loss": loss, "diverged": loss / 0 * 0})
    return {"slope": model.weight[0, 0], "nan": numpy.float32("nan"), "counts": {numpy.int64(1): numpy.arange(2)}}


def rank(number: int, ranks: int, address: str, forever: bool) -> None:
    torch.distributed.init_process_group("gloo", init_method=address, rank=number, world_size=ranks)
    model = torch.nn.parallel.DistributedDataParallel(torch.nn.Linear(1, 1))
    for _ in itertools.count() if forever else range(3):
        step(model, *Points()[number])
    torch.distributed.destroy_process_group()


@client.worker("spawn", isolate=True)
def spawn(work: ringrift.Work) -> None:
    torch.multiprocessing.spawn(rank, (2, Path(f"{work.id}.store").absolute().as_uri(), work.config["forever"]), 2)


if __name__ == "__main__":
    if "RANK" in os.environ:
        forever = "true" in os.environ["RINGRIFT_WORK_CONFIG"]
        rank(int(os.environ["RANK"]), int(os.environ["WORLD_SIZE"]), "env://", forever)
    else:
        client.run(grace=60)
