"""The process that runs the work items of an isolated function, in its main thread.

It exchanges lines of JSON with the worker over a socket. It starts no thread, so the function may fork.
"""

import asyncio
import base64
import dataclasses
import faulthandler
import functools
import gc
import importlib
import inspect
import json
import multiprocessing
import multiprocessing.spawn
import os
import pickle
import signal
import socket
import sys
import threading
import time
import traceback
import types
from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Any

from ..errors import Interrupted
from ..model import WorkItem, read
from ..process.hooks import record_waits, waits
from ..signals import die_of
from ..values import encode
from . import inherited
from .execution import COLLECT_AFTER_SECONDS
from .handle import Work
from .mailbox import Mailbox
from .outcome import SIGNALLED, Outcome
from .sigterm import SigtermWatch
from .startup import StartedByImport

_MAX_ORDERS_BYTES = 65_536


class Channel:
    """The socket to the worker."""

    def __init__(self, descriptor: int) -> None:
        self._socket = socket.socket(fileno=descriptor)
        self._socket.set_inheritable(False)
        self._socket.setblocking(True)
        self._sending = threading.RLock()
        self._earlier_orders: dict[str, Any] = {}

    def send(self, message: dict[str, Any]) -> None:
        with self._sending, suppress(OSError):  # If the worker is gone, this process is about to be killed.
            self._socket.sendall(encode(message) + b"\n")

    def receive(self, key: str) -> dict[str, Any]:
        """Reads up to the message that has this key, and not a byte further."""
        while True:
            line = bytearray()
            while not line.endswith(b"\n"):
                ahead = self._socket.recv(_MAX_ORDERS_BYTES, socket.MSG_PEEK)
                if not ahead:
                    raise EOFError("the worker is gone")
                line += self._socket.recv(ahead.find(b"\n") + 1 or len(ahead))
            message: dict[str, Any] = json.loads(line)
            if key in message:
                return message
            self._earlier_orders.update(message)

    def orders(self) -> dict[str, Any]:
        """What the worker has said since. It stays unread, so threads, forks and signal handlers all see it."""
        orders = dict(self._earlier_orders)
        with suppress(OSError):
            for line in self._socket.recv(_MAX_ORDERS_BYTES, socket.MSG_PEEK | socket.MSG_DONTWAIT).split(b"\n")[:-1]:
                orders.update(json.loads(line))
        return orders


class IsolatedWork(Work):
    def __init__(self, assignment: dict[str, Any], channel: Channel) -> None:
        item = read(WorkItem, assignment["item"])
        super().__init__(item, item.last_attempt, self._told_to_stop, Mailbox(assignment["mailbox"]))
        self.slot = assignment["slot"]
        self._channel = channel
        self._sigterm = SigtermWatch()
        self._watched = False
        self._signalled = False
        self._raised = False
        self._ended = False

    @property
    def over(self) -> str | None:
        over: str | None = self._channel.orders().get("over")
        return over

    def run(self, function: Callable[[Work], Any]) -> Outcome:
        try:
            try:
                signal.signal(signal.SIGTERM, self._on_sigterm)
                value = function(self)
                if inspect.iscoroutine(value):
                    value = asyncio.run(value)
            finally:
                self._ended = True
        except BaseException as error:
            if self._in_child():
                raise  # A fork of the function ends with its own status.
            outcome = Outcome.of_error(error, self._told_to_stop() and not self._finished)
            is_stopped = outcome.is_given_back(self._told_to_stop())
            return outcome.after_sigterm() if is_stopped or self._was_cut_short() else outcome
        return SIGNALLED if self._was_cut_short() else self._outcome_of(value)

    def _was_cut_short(self) -> bool:
        if self._finished:
            return False
        # If it neither watches nor ignores the signal, and has not been interrupted, a handler in C has taken it.
        unexplained = self._told_to_stop() and not self._watched and not self._sigterm.ignored
        return self._sigterm.handled or self._raised or unexplained

    def _told_to_stop(self) -> bool:
        return self._signalled or "stopping" in self._channel.orders()

    def _read_stopping(self) -> bool:
        if not self._watched:
            self._watched = True
            self._channel.send({"watches_stopping": True})
        return self._told_to_stop()

    def _set_progress(self, value: Any) -> None:
        if not self._ended:  # A thread that was left running must not report for the next item.
            self._channel.send({"progress": value})

    def _on_sigterm(self, number: int, frame: types.FrameType | None) -> None:
        orders = self._channel.orders()
        # A handler of the job's may call this one after its own work.
        if self._in_child() or not (orders or self._watched or self._sigterm.handled or self._ended):
            die_of(number)
        self._signalled = True
        if self._raised or self._ended or ((self._watched or self._finished) and "interrupted" not in orders):
            return
        self._raised = True
        # The awaited process got the signal too. An exception would make `subprocess.run` kill it while it saves.
        if (wait := waits.get(threading.get_ident())) is not None and hasattr(os, "waitid"):
            with suppress(ChildProcessError):
                os.waitid(os.P_PID, wait[0], os.WEXITED | os.WNOWAIT)
        raise Interrupted(orders.get("over") or "the worker is shutting down")


def main() -> None:
    channel = Channel(int(sys.argv[2]))
    pid = os.getpid()
    with suppress(AttributeError, RuntimeError, OSError):  # A standard stream may be closed.
        faulthandler.enable()
        sys.stdout.reconfigure(line_buffering=True)  # type: ignore[union-attr]
    record_waits()
    assignment = channel.receive("item")
    try:
        _import_main(assignment["preparation"])
        function = _load(assignment["function"], channel)
        inherited.apply(assignment["settings"])
    except BaseException as error:  # noqa: BLE001 (every failure is reported)
        text = Outcome.of_error(error, stopping=False).error or "it called sys.exit()"
        outcome = Outcome("failed", error=f"The function could not be imported in its new process: {text}")
        if os.getpid() == pid:
            channel.send({"outcome": dataclasses.asdict(outcome)})
    else:
        with suppress(EOFError, ConnectionError):
            _serve(function, assignment, channel)


def _serve(function: Callable[[Work], Any], assignment: dict[str, Any], channel: Channel) -> None:
    """Runs one item, or if the process is kept, items until the worker has no more."""
    while assignment["item"] is not None:
        os.environ.update(assignment["environment"])
        began, work = time.monotonic(), IsolatedWork(assignment, channel)
        outcome = work.run(function)
        if work._in_child():
            return
        for stream in (sys.stdout, sys.stderr):
            with suppress(AttributeError, OSError, ValueError):
                stream.flush()
        channel.send({"outcome": dataclasses.asdict(outcome)})
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        if not assignment["keep"]:
            return
        del work, outcome
        if time.monotonic() - began > COLLECT_AFTER_SECONDS:
            gc.collect()
        assignment = channel.receive("item")


def find(module: object, qualified_name: str) -> Any:
    """The object with this name in a module, or None."""
    return functools.reduce(lambda outer, name: getattr(outer, name, None), qualified_name.split("."), module)


def _import_main(preparation: dict[str, Any]) -> None:
    """Imports the worker's main file as `spawn` does, but up to `run` or `lead` only, if that is not guarded."""
    process: Any = multiprocessing.current_process()
    process._inheriting = True
    try:
        multiprocessing.spawn.prepare(preparation)
    except StartedByImport as reached:
        frames = (frame for frame, _ in traceback.walk_tb(reached.__traceback__))
        names = next(frame.f_globals for frame in frames if frame.f_globals.get("__name__") == "__mp_main__")
        module = sys.modules["__main__"] = sys.modules["__mp_main__"] = types.ModuleType("__mp_main__")
        vars(module).update(names)
    finally:
        del process._inheriting
    _assign_to_main(vars(sys.modules["__main__"]).values())


def _assign_to_main(definitions: Iterable[Any]) -> None:
    """Gives the main file's functions and classes the module name that they have outside a worker.

    Only those of `__main__` does cloudpickle send by value, and the processes of joblib cannot import that file.
    """
    for definition in list(definitions):
        with suppress(Exception):  # A user's metaclass may raise anything.
            value = definition.__func__ if type(definition) is staticmethod else definition
            # `isinstance` would run the code of lazy proxies, so only their types are asked.
            if issubclass(type(value), (type, types.FunctionType)) and value.__module__ == "__mp_main__":
                members = dict(vars(value))
                value.__module__ = "__main__"
                # Python has just deleted a class's `__firstlineno__`, which `inspect` needs.
                for name in members.keys() - vars(value).keys():
                    setattr(value, name, members[name])
                _assign_to_main(members.values())


def _load(reference: list[str] | None, channel: Channel) -> Callable[[Work], Any]:
    function: Callable[[Work], Any] | None = None
    if reference is not None:
        with suppress(ModuleNotFoundError):
            function = find(importlib.import_module(reference[0]), reference[1])
    if function is None:
        channel.send({"needs_function": True})
        function = pickle.loads(base64.b64decode(channel.receive("pickled")["pickled"]))
    return function
