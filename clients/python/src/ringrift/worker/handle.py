"""What a worker's function is given."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..errors import Interrupted
from ..model import WorkItem
from ..values import as_progress


class Work:
    """A work item that is being done. Any thread may use it.

    :ivar id: its name
    :ivar type: its type
    :ivar config: what it was submitted with
    :ivar attempt: 1 the first time, and higher each time; use it if two attempts must not overwrite each other
    :ivar last_progress: what earlier attempts last gave to `progress`, or None
    :ivar inputs: the ids of the work that it depends on; `client.work.get(id).result` has their results
    """

    def __init__(self, item: WorkItem, attempt: int, stopping: Callable[[], bool]) -> None:
        self.id = item.work_id
        self.type = item.work_type
        self.config = item.config
        self.attempt = attempt
        self.last_progress = item.progress
        self.inputs = list(item.inputs or ())
        self._stopping = stopping
        self._progress: Any = None
        self._over: str | None = None

    @property
    def stopping(self) -> bool:
        """The worker is shutting down: save your state and raise `Retry`, or finish soon."""
        return self._stopping()

    @property
    def over(self) -> str | None:
        """Why this attempt no longer counts, such as a cancellation or a timeout. None while it counts."""
        return self._over

    def progress(self, value: Any) -> None:
        """Reports how far the work is. It takes any value, and shortens one of more than 4,000 bytes of JSON.

        :raises Interrupted: the attempt is over
        """
        if (over := self.over) is not None:
            raise Interrupted(over)
        self._set_progress(as_progress(value))

    def _set_progress(self, value: Any) -> None:
        self._progress = value
