"""Keeps a broken worker from using up the attempts of work that others could do. It has no clock and does no I/O."""

from __future__ import annotations

import math
from collections import deque

from ..model import WorkItem

_FAILURES_TO_BACK_OFF = 2
_FIRST_REST_SECONDS = 0.5
# A worker that is alone may only have met bad items, and nobody else would do the good ones.
_LONGEST_REST_ALONE = 10.0
_LONGEST_REST = 60.0
_OTHERS_SEEN_SECONDS = 120.0
_FORGET_AFTER_SECONDS = 3600.0
_REMEMBERED_ITEMS = 10


class Backoff:
    """The failures in a row of one worker with one type of work. Times are seconds of any one clock.

    :ivar failures: how many there were
    :ivar failed_ids: the latest items that failed here, and are not known to have been completed elsewhere
    """

    def __init__(self) -> None:
        self.failures = 0
        self.failed_ids: deque[str] = deque(maxlen=_REMEMBERED_ITEMS)
        self._first_id = ""
        self._several_items = False
        self._failed_at = -math.inf
        self._resting_since = -math.inf
        self._others_seen_at = -math.inf

    def succeeded(self) -> None:
        self.failures = 0

    def failed(self, work_id: str, now: float) -> None:
        if self.failures == 0 or now > self._failed_at + _FORGET_AFTER_SECONDS:
            self.failures, self._first_id = 0, work_id
            self._several_items = False
            self.failed_ids.clear()
        self.failures += 1
        self._several_items = self._several_items or work_id != self._first_id
        if work_id not in self.failed_ids:
            self.failed_ids.append(work_id)
        self._failed_at = self._resting_since = now

    def claimed(self, now: float) -> None:
        """A failing worker takes one item after each rest, however many it could run at once."""
        self._resting_since = now

    def saw_others(self, now: float) -> None:
        """Another worker holds work of this type, or has completed an item that failed here."""
        self._others_seen_at = now

    def is_failing(self, now: float) -> bool:
        return self.failures >= _FAILURES_TO_BACK_OFF and now <= self._failed_at + _FORGET_AFTER_SECONDS

    def rest(self, now: float) -> float:
        """Seconds until the worker may claim again."""
        if not self.is_failing(now):
            return 0.0
        longest = _LONGEST_REST if self._others_work(now) else _LONGEST_REST_ALONE
        length = min(longest, _FIRST_REST_SECONDS * 2.0 ** min(self.failures - _FAILURES_TO_BACK_OFF, 10))
        return max(0.0, self._resting_since + length - now)

    def spares(self, item: WorkItem, now: float) -> bool:
        """Whether to look for other work, because this is the item's last attempt and another worker could make it."""
        return self.is_failing(now) and self._others_work(now) and 1 < item.max_attempts <= item.attempts

    def blames_item(self, item: WorkItem) -> bool:
        """Whether only this item has failed here, so that nothing speaks against the worker."""
        return not self._several_items and item.work_id == self._first_id

    def _others_work(self, now: float) -> bool:
        return now <= self._others_seen_at + _OTHERS_SEEN_SECONDS
