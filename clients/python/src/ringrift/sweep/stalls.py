"""Tells a submitter why no result arrives."""

import shlex
import time
from collections.abc import Iterable

from ..model import SweepRecord, WorkItem
from ..terminal import escaped, shortened
from ..transport import Request
from .filters import WorkFilter
from .progress import ProgressLine

STALL_SECONDS = 4.0
_NESTED = " If jobs call `map` themselves, they may fill all slots: give the inner type a worker of its own."


class StallReporter:
    """Logs each cause once, because a CI log, a notebook and a job have no progress bar.

    :ivar old_failures: failed attempts from before this run, which are no news
    :ivar suggestion: set if the cluster did not know the items' type; it may name a similar one
    """

    def __init__(self, request: Request, progress: ProgressLine) -> None:
        self.old_failures = 0
        self.suggestion: str | None = None
        self._request = request
        self._progress = progress
        self._said: set[str] = set()
        self._since = time.monotonic()

    @property
    def has_shown_error(self) -> bool:
        return "error" in self._said

    def note_result(self) -> None:
        self._since = time.monotonic()
        self._progress.note = ""

    def say_once(self, cause: str, message: str) -> None:
        if cause not in self._said:
            self._said.add(cause)
            self._progress.warn(escaped(message))

    def show_error(self, records: Iterable[SweepRecord]) -> None:
        """An item fails for good only after all its attempts, which may take long."""
        for record in records:
            if record.last_error and record.failed_attempts > self.old_failures and record.pending + record.running:
                self._say_error(record.last_error["work_id"], record.last_error["error"])

    async def explain(self, chosen: WorkFilter) -> None:
        """Says what the items wait for, if nothing has arrived for a while."""
        if time.monotonic() - self._since < STALL_SECONDS:
            return
        self._since = time.monotonic()
        counts = await chosen.counts(self._request)
        running = counts["claimed"] + counts["running"]
        first = await anext(chosen.items(self._request, status="pending", limit="1"), None)
        if first and first.error and first.attempts:
            self._say_error(first.work_id, first.error)
        self._progress.note = (not running and first and first.pending_message) or ""
        if first and not running:
            self._say_reason(first, counts["pending"])
        elif running and not (self._progress.done or self._progress.is_shown):
            state = f"{running:,} in progress, {counts['pending']:,} pending"
            self.say_once("running", f"No result yet: {state}. To see more: ringrift work list {chosen.options}")

    def _say_error(self, work_id: str, error: object) -> None:
        cause = shortened(str(error).strip().partition("\n")[0], 256).rstrip(".")
        more = f"ringrift work get {shlex.quote(work_id)}"
        self.say_once("error", f"An attempt of {work_id} has failed: {cause}. For the full error: {more}")

    def _say_reason(self, item: WorkItem, pending: int) -> None:
        if item.pending_reason is None or item.pending_message is None:
            return
        message = f"Nothing runs, with {pending:,} pending. {item.work_id}: {item.pending_message.rstrip('.')}."
        if item.pending_reason == "no_worker" and self.suggestion is not None and not self._progress.done:
            message = f"No worker has taken the type {item.work_type!r} yet.{self.suggestion}"
        is_short_of_slots = item.pending_reason in ("busy", "no_worker") and not self.suggestion
        self.say_once(item.pending_reason, message + _NESTED * is_short_of_slots)
