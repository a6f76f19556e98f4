"""Compares a request with what was submitted under the same name before, and says what becomes of it."""

import hashlib
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from ..model import SweepRecord
from .equality import canonical
from .filters import WorkFilter


class Digest:
    """A running hash of a source's items. The record keeps it, so it outlives forgotten items."""

    def __init__(self) -> None:
        self.count = 0
        self._by_value = hashlib.sha256()
        self._by_bytes = hashlib.sha256()  # Version 0.4.0 recorded this one.

    def add(self, encoded: bytes) -> str:
        self.count += 1
        self._by_value.update(canonical(encoded))
        self._by_bytes.update(encoded)
        return f"py:{self.count}:{self._by_value.hexdigest()}"

    def differs(self, record: SweepRecord) -> bool:
        """Whether the items so far show a difference that the agent cannot see, because it has forgotten some."""
        start, _, recorded = (record.digest or "").rpartition(":")
        return (
            self.count == record.submitted
            and start == f"py:{self.count}"
            and any(record.forgotten.values())
            and recorded not in (self._by_value.hexdigest(), self._by_bytes.hexdigest())
        )


@dataclass
class Tally:
    """What becomes of the items of a request."""

    completed: int = 0
    failed: int = 0
    unfinished: int = 0
    skipped: int = 0
    again: int = 0
    new: int = 0

    @staticmethod
    def expected(record: SweepRecord) -> Tally:
        """For a source that cannot be read ahead, if it is the same as before."""
        completed = record.completed - record.forgotten.get("completed", 0)
        unfinished = record.pending + record.running
        return Tally(completed, record.kept - completed - unfinished, unfinished, again=record.submitted - record.kept)

    @property
    def ended(self) -> int:
        return self.completed + self.failed + self.skipped

    @property
    def old(self) -> int:
        return self.ended + self.unfinished + self.again

    def add(self, receipts: Iterable[Mapping[str, Any]]) -> None:
        for receipt in receipts:
            if receipt.get("rerun"):
                self.again += 1
            elif receipt["created"]:
                self.new += 1
            elif receipt.get("forgotten"):
                self.skipped += 1
            elif receipt.get("status") == "completed":
                self.completed += 1
            elif receipt.get("status") in ("failed", "cancelled"):
                self.failed += 1
            else:
                self.unfinished += 1

    def notice(self, name: str, chosen: WorkFilter, others: int = 0) -> str:
        """:param others: items of the sweep that this request does not have"""
        parts = (
            (self.completed, "completed before, and not run again (old results)"),
            (self.failed, "failed or cancelled before, and not run again"),
            (self.unfinished, "added before, and not finished"),
            (self.skipped, "completed and forgotten, and not run again"),
            (self.again, "forgotten or deleted, and run again"),
            (self.new, "new"),
            (others, "in the sweep but not in this request, and left alone"),
        )
        listed = "; ".join(f"{count:,} {text}" for count, text in parts if count > 0)
        way_out = f"To start over, use another name, or: ringrift work delete {chosen.options}"
        return f"The sweep {name!r} exists, and is continued. Items: {listed}. {way_out}"
