"""Runs a function in a Python process of its own. This is the parent's side of `child`.

The process is started afresh and not forked, because CUDA, threads and connections do not survive a fork.
"""

import asyncio
import base64
import json
import os
import re
import socket
import sys
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

import cloudpickle

from ..output.fields import work_log
from ..output.pipes import OutputPipes
from ..process.exits import oom_kills
from ..process.tree import ProcessTree
from ..values import describe, encode
from . import child, inherited
from .execution import function_name
from .handle import Work
from .outcome import MAX_RESULT_BYTES, SIGNALLED, Outcome
from .sources import SourceWatch
from .supervised import SupervisedExecution

# It defines no name that a user's function could have, because that is looked up in `__main__` too.
_BOOTSTRAP = (
    f"import json, sys; sys.path[:] = json.loads(sys.argv[1]); import {child.__name__}; {child.__name__}.main()"
)
_LAST_MESSAGES_SECONDS = 1.0
_NO_MORE_ITEMS = {"item": None}


@dataclass(frozen=True)
class _Process:
    """A running `child`, with the socket to it."""

    tree: ProcessTree
    reader: asyncio.StreamReader
    writer: asyncio.StreamWriter
    pipes: OutputPipes | None

    async def end(self, grace: float) -> None:
        """Lets an idle process exit by itself, so that it runs its exit handlers."""
        self.writer.write(encode(_NO_MORE_ITEMS) + b"\n")
        self.writer.close()
        await asyncio.wait([self.tree.exited], timeout=grace)
        await self.tree.stop(0)


class IsolatedHandler:
    """
    :ivar keep: a process goes on to the next item of its slot, unless its item failed or was stopped
    :ivar idle: the kept processes, by slot
    """

    def __init__(self, function: Callable[[Work], Any], keep: bool = False) -> None:
        self.function = function
        self.keep = keep
        self.idle: dict[int, _Process] = {}
        self._sources = SourceWatch(function, "each new process runs the new code")

    @property
    def name(self) -> str:
        return function_name(self.function)

    def prepare(self, work: Work, grace: float) -> IsolatedExecution:
        self._sources.check()
        return IsolatedExecution(self, work, grace)

    async def close(self, grace: float) -> None:
        idle, self.idle = self.idle, {}
        await asyncio.gather(*(process.end(grace) for process in idle.values()))


class IsolatedExecution(SupervisedExecution):
    def __init__(self, handler: IsolatedHandler, work: Work, grace: float) -> None:
        super().__init__(work, grace)
        self._handler = handler
        self._function = handler.function
        self._writer: asyncio.StreamWriter | None = None
        self._watches_stopping = False
        self._outcome: asyncio.Future[Outcome] = asyncio.get_running_loop().create_future()

    def announce_shutdown(self) -> None:
        self._send({"stopping": True})
        if self._watches_stopping and self._tree is not None:
            # Its helpers, such as the workers of a DataLoader, must live until it has saved its state.
            self._tree.terminate_main()
        else:
            super().interrupt()

    def interrupt(self) -> None:
        self._send({"interrupted": True, "over": self._work.over})
        super().interrupt()

    async def _run(self) -> Outcome:
        try:
            process = await self._reuse() or await self._launch()
            tree, listening = process.tree, asyncio.create_task(self._listen(process.reader))
            try:
                await asyncio.wait([tree.exited, self._outcome], return_when=asyncio.FIRST_COMPLETED)  # type: ignore[type-var]
                if self._may_keep(tree):
                    self._handler.idle[self._work.slot] = process
                    self._tree = self._writer = None
                else:
                    await self._end(tree)
                    await asyncio.wait([listening], timeout=_LAST_MESSAGES_SECONDS)
            finally:
                listening.cancel()
        finally:
            if self._writer is not None:
                self._writer.close()
        if self._outcome.done():
            return _with_hint(self._outcome.result())
        if tree.signalled:
            return SIGNALLED
        ending = self._describe_exit(tree.exited.result())
        return Outcome("failed", error=f"The process of {function_name(self._function)} {ending}.", is_exit=True)

    async def _reuse(self) -> _Process | None:
        process = self._handler.idle.pop(self._work.slot, None)
        if process is None:
            return None
        if process.tree.exited.done() or process.tree.signalled:
            await process.end(0)
            return None
        self._tree, self._writer, self._oom_kills = process.tree, process.writer, oom_kills()
        self._pipes = process.pipes
        if self._pipes is not None:
            self._pipes.redirect(self._output)
        self._send(self._assignment())
        return process

    async def _launch(self) -> _Process:
        ours, theirs = socket.socketpair()
        with theirs:
            reader, self._writer = await asyncio.open_unix_connection(sock=ours, limit=2 * MAX_RESULT_BYTES)
            self._send(self._assignment())
            tree = await self._start(_command(theirs.fileno()), {}, [theirs.fileno()])
            return _Process(tree, reader, self._writer, self._pipes)

    def _may_keep(self, tree: ProcessTree) -> bool:
        """After a failure its state, such as CUDA's, cannot be trusted."""
        healthy = self._outcome.done() and self._outcome.result().kind in ("completed", "postponed")
        wanted = self._handler.keep and not self._work._stopping() and self._work.slot not in self._handler.idle
        return wanted and healthy and not (self._must_end or tree.exited.done())

    async def _end(self, tree: ProcessTree) -> None:
        if self._handler.keep:
            self._send(_NO_MORE_ITEMS)
        # Exit handlers get their time, but a thread or process that was left running does not hold up the worker.
        await asyncio.wait([tree.exited], timeout=self._grace)
        if not tree.exited.done():
            log = work_log(self._work.id, self._work.type, self._work.attempt)
            log.warning("Work %s: its function has ended, but left threads or processes running.", self._work.id)
        await tree.stop(self._grace)

    def _assignment(self) -> dict[str, Any]:
        work = self._work
        module, name = getattr(self._function, "__module__", ""), getattr(self._function, "__qualname__", "")
        importable = child.find(sys.modules.get(module), name) is self._function
        return {
            "item": vars(work._item()),
            "slot": work.slot,
            "mailbox": work._mailbox.path,
            "environment": self._variables(),
            "keep": self._handler.keep,
            "preparation": {"sys_argv": sys.argv, **_main_module()},
            "settings": inherited.collect(),
            "function": [module, name] if importable else None,
        }

    async def _listen(self, reader: asyncio.StreamReader) -> None:
        with suppress(OSError):
            async for line in reader:
                with suppress(ValueError):  # A process that is killed may leave half a line.
                    self._receive(json.loads(line))

    def _receive(self, message: dict[str, Any]) -> None:
        if "progress" in message:
            self._work._set_progress(message["progress"])
        elif "watches_stopping" in message:
            self._watches_stopping = True
        elif "needs_function" in message:
            self._send_function()
        elif not self._outcome.done():
            self._outcome.set_result(Outcome(**message["outcome"]))

    def _send_function(self) -> None:
        """Sends a function that cannot be imported, such as a closure, with the values that it refers to."""
        try:
            self._send({"pickled": base64.b64encode(cloudpickle.dumps(self._function)).decode()})
        except Exception as error:  # noqa: BLE001 (a user's object may raise anything when it is pickled)
            problem = (
                f"With isolate=True, {function_name(self._function)} must be defined at the top level of a file, "
                f"or use only values that can be pickled: {describe(error)}"
            )
            self._outcome.set_result(Outcome("failed", error=problem))
            self.kill()

    def _send(self, message: dict[str, Any]) -> None:
        if self._writer is not None and not self._writer.is_closing():
            self._writer.write(encode(message) + b"\n")


def _with_hint(outcome: Outcome) -> Outcome:
    """Explains a name that only the worker's process has."""
    missing = re.match(r"NameError: name '(\w+)' is not defined", outcome.error)
    if missing is None or not hasattr(sys.modules["__main__"], missing[1]):
        return outcome
    hint = (
        " (with isolate=True, code under the `__main__` guard does not run: set it above the guard, or in the function)"
    )
    return replace(outcome, error=missing[0] + hint + outcome.error[missing.end() :])


def _command(channel: int) -> list[str]:
    flags = [f"-W{option}" for option in sys.warnoptions] + ["-O"] * sys.flags.optimize
    return [sys.executable, *flags, "-c", _BOOTSTRAP, json.dumps([str(entry) for entry in sys.path]), str(channel)]


def _main_module() -> dict[str, str]:
    """Tells `multiprocessing.spawn.prepare` how to import the main module."""
    main = sys.modules["__main__"]
    if name := getattr(getattr(main, "__spec__", None), "name", None):
        return {"init_main_from_name": name}
    path = getattr(main, "__file__", None)
    return {"init_main_from_path": path} if path and os.path.isfile(path) else {}  # noqa: PTH113
