"""Decides how many items a worker claims ahead of their turn, so that short jobs do not wait for the network."""

from ..model import WorkItem

# An item that was claimed ahead is given back if it would have to wait longer.
HELD_SECONDS = 0.1
# After so many items in a row that were this brief, each slot claims some items ahead.
_BRIEF_SECONDS = 0.02
_BRIEF_ITEMS = 10
_AHEAD_PER_SLOT = 3
# After so many brief items in a row that were reported in batches, the worker claims up to a full batch ahead.
_DEEP_ITEMS = 20
_MOST_AHEAD = 31


def can_lose_attempt(item: WorkItem) -> bool:
    """A worker that dies costs each item that it holds an attempt. So only such an item may wait for a slot."""
    return item.attempts == 1 < item.max_attempts


class Prefetch:
    """Pure.

    :param slots: how many items run at a time
    """

    def __init__(self, slots: int) -> None:
        self._slots = slots
        self._brief = 0
        self._batched = 0
        self._mean_seconds = _BRIEF_SECONDS

    @property
    def ahead(self) -> int:
        """How many items the worker should hold beside those that run."""
        if self._brief < _BRIEF_ITEMS:
            return 0
        shallow = _AHEAD_PER_SLOT * self._slots
        if self._batched < _DEEP_ITEMS:
            return shallow
        in_time = int(self._slots * HELD_SECONDS / 2 / max(self._mean_seconds, 1e-6))
        return max(shallow, min(in_time, _MOST_AHEAD))

    def ended(self, item: WorkItem, seconds: float) -> None:
        if seconds >= _BRIEF_SECONDS or not can_lose_attempt(item):
            self.reset()
            return
        self._brief += 1
        self._batched += 1
        self._mean_seconds += (seconds - self._mean_seconds) / min(self._brief, _BRIEF_ITEMS)

    def stay_shallow(self) -> None:
        """An item needed a request of its own. Many of these at once would only burden the agent."""
        self._batched = 0

    def reset(self) -> None:
        """There was no work to claim, or an item had to wait for too long."""
        self._brief = self._batched = 0
