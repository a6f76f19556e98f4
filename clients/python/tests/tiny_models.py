"""Stands in for `my_project` of the manual. Each step adds a line to `steps`, and is slow while `slow` exists."""

import os
import time
from pathlib import Path

import torch


def step():
    with Path(f"steps-{os.environ.get('LOCAL_RANK', '0')}").open("a") as file:
        file.write(f"{os.environ.get('RINGRIFT_WORK_ID')}\n")
    if Path("slow").exists():
        time.sleep(0.5)


def load_model():
    from transformers import GPT2Config, GPT2LMHeadModel

    model = GPT2LMHeadModel(GPT2Config(vocab_size=16, n_positions=8, n_embd=8, n_layer=1, n_head=1))
    model.register_forward_pre_hook(lambda *_: step())
    return model


def load_dataset():
    return [{"input_ids": tokens, "labels": tokens} for tokens in torch.randint(16, (4000, 8))]


def load_module():
    import lightning

    class Line(lightning.LightningModule):
        def __init__(self):
            super().__init__()
            self.line = torch.nn.Linear(1, 1)

        def training_step(self, x, index):
            step()
            return torch.nn.functional.mse_loss(self.line(x), 3 * x + 1)

        def configure_optimizers(self):
            return torch.optim.SGD(self.parameters(), lr=0.1)

    return Line()


def load_batches():
    return torch.utils.data.DataLoader(torch.rand(4000, 1), batch_size=8)
