"""Recognizes a job that failed only because the cluster could not serve keys, work and locks."""

import os
from contextlib import suppress
from pathlib import Path

from .errors import NoQuorum, RaftDisabled

SUSPENDED_FILE_VARIABLE = "RINGRIFT_WORK_SUSPENDED_FILE"
_REFUSALS = (RaftDisabled, NoQuorum)


def suspension_behind(error: BaseException) -> BaseException | None:
    """Finds such a refusal in an error, its causes, or the members of its group."""
    seen: set[int] = set()
    left: list[BaseException | None] = [error]
    while left:
        if (one := left.pop()) is None or id(one) in seen:
            continue
        if isinstance(one, _REFUSALS):
            return one
        seen.add(id(one))
        left += [one.__cause__, one.__context__]
        if isinstance(one, BaseExceptionGroup):
            left += one.exceptions
    return None


def tell_worker(error: BaseException) -> None:
    """The worker of a program sees only its exit status, so such a refusal is recorded in a file."""
    if isinstance(error, _REFUSALS) and (file := os.environ.get(SUSPENDED_FILE_VARIABLE)):
        with suppress(OSError):
            Path(file).touch()
