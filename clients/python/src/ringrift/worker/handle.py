"""What a worker's function is given."""

import os
import re
import socket
import threading
from collections.abc import Callable
from typing import Any

from ..errors import Interrupted
from ..model import WorkItem
from ..process.hooks import note_waiting_for_stop
from ..stop_readers import StopReaders
from ..values import as_progress
from .mailbox import Mailbox
from .outcome import STOPPED_EARLY, Outcome


class Work:
    """A work item that is being done. Any thread may use it, and so may a child process on the same machine.

    :ivar id: its name
    :ivar uid: its id and time of submission, which a later item with the same id does not share; name checkpoints by it
    :ivar type: its type
    :ivar config: what it was submitted with
    :ivar attempt: 1 the first time, and higher each time; use it if two attempts must not overwrite each other
    :ivar last_progress: what earlier attempts last gave to `progress`, or None
    :ivar inputs: the ids of the work that it depends on; `client.work.get(id).result` has their results
    :ivar slot: from 0 to `at_once` - 1, and different for all jobs that run at once in this worker; use it to choose a GPU
    """

    def __init__(
        self, item: WorkItem, attempt: int, stopping: Callable[[], bool], mailbox: Mailbox | None = None
    ) -> None:
        self.id = item.work_id
        self.uid = f"{self.id}-{re.sub('[^0-9]', '', item.created_at)}" if item.created_at else self.id
        self.type = item.work_type
        self.config = item.config
        self.attempt = attempt
        self.last_progress = item.progress
        self.inputs = list(item.inputs or ())
        self.slot = 0
        self._created_at = item.created_at
        self._stopping = stopping
        self._mailbox = mailbox or Mailbox()
        self._pid = os.getpid()
        self._progress: Any = None
        self._taking_progress = threading.Lock()
        self._over: str | None = None
        self._readers: StopReaders | None = None
        self._finished = False
        self._saw_stopping = False

    def __reduce__(self) -> tuple[Any, ...]:
        return _for_child, (self._item(), self.slot, self._mailbox.path, socket.gethostname())

    @property
    def stopping(self) -> bool:
        """The worker is shutting down: save your state, and return or raise `Retry`.

        Once a job has seen it true, its item is given back, unless the job calls `finished`.
        """
        note_waiting_for_stop()
        stopping = self._read_stopping()
        if stopping and not self._saw_stopping:
            self._saw_stopping = True
            if self._in_child():
                self._mailbox.put_saw_stopping()
        return stopping

    @property
    def over(self) -> str | None:
        """Why this attempt no longer counts, such as a cancellation or a timeout. None while it counts."""
        if (over := self._over) is not None and self._readers is not None:
            self._readers.add_caller()
        return self._mailbox.state().get("over") if self._in_child() else over

    def progress(self, value: Any) -> None:
        """Reports how far the work is. The value is converted like a result.

        :raises ValueError: it cannot be converted, or has more than 4,096 bytes of JSON
        :raises Interrupted: the attempt is over
        """
        if (over := self.over) is not None:
            raise Interrupted(over)
        if self._in_child():
            self._mailbox.put_progress(as_progress(value))
        else:
            progress = as_progress(value)
            self._mailbox.discard_progress()
            self._set_progress(progress)

    def finished(self) -> None:
        """Says that all the work is done, so that returning completes the item even during a shutdown.

        Without this call, a job that has seen `stopping` or handled SIGTERM is given back: it may have returned early.

        :raises RuntimeError: it was called in a child process
        """
        if self._in_child():
            raise RuntimeError("work.finished() was called in a child process: call it in the worker's function.")
        self._finished = True

    def _read_stopping(self) -> bool:
        return bool(self._mailbox.state().get("stopping")) if self._in_child() else self._stopping()

    def _outcome_of(self, returned: Any) -> Outcome:
        if not self._finished and (self._saw_stopping or self._mailbox.saw_stopping()):
            return STOPPED_EARLY
        return Outcome.of_result(returned)

    def _in_child(self) -> bool:
        return os.getpid() != self._pid

    def _item(self) -> WorkItem:
        """As much of the item as a copy in another process needs."""
        return WorkItem(
            self.id,
            self.type,
            self.config,
            "running",
            attempt=self.attempt,
            progress=self.last_progress,
            created_at=self._created_at,
            inputs=self.inputs,
        )

    def _set_progress(self, value: Any) -> None:
        self._progress = value

    def _latest_progress(self) -> Any:
        # Without the lock, the last report would miss a value that the heartbeats' thread is just taking.
        with self._taking_progress:
            if (value := self._mailbox.take_progress()) is not None:
                self._progress = value
            return self._progress


def _for_child(item: WorkItem, slot: int, mailbox: str, host: str) -> Work:
    if host != socket.gethostname():
        raise RuntimeError(f"The `work` of {item.work_id} cannot leave {host}: pass work.id and work.config instead.")
    work = Work(item, item.last_attempt, bool, Mailbox(mailbox))
    work.slot, work._pid = slot, 0
    return work
