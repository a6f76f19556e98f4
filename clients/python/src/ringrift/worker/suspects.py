"""Keeps apart the retries of items whose worker has died, so that the one at fault does not fail the others.

Nobody can tell which item has killed a worker. An item is a suspect once that has happened to it twice, or once before
its last attempt. A suspect never runs beside another item that has lost a worker. Other work goes on beside it.
"""

from collections.abc import Sequence

from ..model import PastAttempt, WorkItem
from .journal import WORKER_DIED

_WITHOUT_REPORT = ("no_heartbeat", "node_lost", "evicted")


def _lost_worker(attempt: PastAttempt) -> bool:
    return attempt.outcome in _WITHOUT_REPORT or attempt.error == WORKER_DIED


def deaths(item: WorkItem) -> int:
    return sum(map(_lost_worker, item.history))


def is_suspect(item: WorkItem) -> bool:
    return deaths(item) >= (1 if item.attempts >= item.max_attempts else 2)


class Suspects:
    """Knows the items that one worker holds and that have lost a worker before. Pure.

    :ivar are_pending: the last claim has shown that more suspects may come, so the next asks for one item only
    """

    def __init__(self) -> None:
        self.are_pending = False
        self._retries: set[int] = set()
        self._suspect: WorkItem | None = None

    @property
    def skips_last_attempts(self) -> bool:
        """A last attempt that is claimed only to be released would be lost if the worker died in between."""
        return self._suspect is not None or (self.are_pending and bool(self._retries))

    def admit_claimed(self, items: Sequence[WorkItem], skipped_last_attempts: bool) -> list[bool]:
        """Says for each item whether it may run now. The others have to be released before any of these starts."""
        admitted = [self._admit(item) for item in items]
        has_met_any = not all(admitted) or any(map(is_suspect, items))
        self.are_pending = has_met_any or (self.are_pending and skipped_last_attempts)
        return admitted

    def admit_next(self, item: WorkItem) -> bool:
        """The same for an item that came with a result. An open claim could bring a second suspect meanwhile."""
        return not is_suspect(item) and self._admit(item)

    def ended(self, item: WorkItem) -> None:
        self._retries.discard(id(item))
        if item is self._suspect:
            self._suspect = None

    def _admit(self, item: WorkItem) -> bool:
        if not deaths(item):
            return True
        if self._suspect is not None or (self._retries and is_suspect(item)):
            return False
        self._retries.add(id(item))
        self._suspect = item if is_suspect(item) else None
        return True
