"""Claims work items, runs users' functions or commands for them, and reports the outcomes."""

from .dispatcher import Worker
from .handle import Work

__all__ = ["Work", "Worker"]
