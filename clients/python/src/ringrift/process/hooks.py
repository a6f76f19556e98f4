"""Tells owners about the processes that their code starts.

A context variable names the owners, and tasks inherit it. Python's audit events give no pid and miss some starts, so
this wraps the public functions that start threads and processes. Calls outside an owner pass through unchanged.

The list of wrappers is closed, because each can break a program. Other programs need `isolate=True` or the command.
"""

import asyncio
import ctypes
import inspect
import mmap
import os
import shlex
import sys
import threading
import weakref
from asyncio.subprocess import Process as AsyncProcess
from collections.abc import Callable, Hashable, Iterator
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from dataclasses import dataclass
from functools import cache, partial, wraps
from itertools import takewhile
from multiprocessing.pool import ApplyResult
from multiprocessing.process import BaseProcess
from subprocess import Popen
from types import BuiltinFunctionType, MethodType, ModuleType, SimpleNamespace
from typing import TYPE_CHECKING, Any

from ..switches import may_patch
from .pools import pool_being_made, wait_in_steps

if TYPE_CHECKING:
    from .owned import Processes

_Call = Callable[..., Any]
# The threads and tasks through which an owner's work has come here.
Delegates = tuple[weakref.ref[Any], ...]
Owners = dict["Processes", Delegates]
_MAX_DELEGATES = 8
# These pools end their workers themselves, and may hang if one is missing.
_POOLS = ("multiprocessing.pool", "torch.utils.data._utils.worker")
# pytest-subprocess replaces every global variable that holds this class.
_REAL = SimpleNamespace(Popen=Popen)

owners: ContextVar[Owners] = ContextVar("ringrift_owners")
# A handle sets this for the owners that its leader or worker creates.
handles: ContextVar[tuple[Any, ...]] = ContextVar("ringrift_handles", default=())
# The threads that those owners have started.
handles_threads: weakref.WeakSet[threading.Thread] = weakref.WeakSet()
# For each thread or coroutine that waits for a process, that process's pid and the waiter's owners.
waits: dict[object, tuple[int, Owners]] = {}
_executor_owners: weakref.WeakKeyDictionary[object, Owners] = weakref.WeakKeyDictionary()
_fork_marks: list[mmap.mmap] = []


@dataclass(eq=False)
class Start:
    """One start of a process. Its descendants inherit the `mark`, which identifies them after it has exited."""

    mark: str
    pid: int = 0
    objects: tuple[weakref.ref[Any], ...] = ()  # The program holds the process by these, such as a Popen.
    is_pool_worker: bool = False
    pool: weakref.ref[Any] | None = None  # The `multiprocessing.Pool` that began with this worker.
    is_complete: bool = False


def mark_variable() -> str:
    """The pid keeps a child that uses this package from replacing its parent's mark."""
    return f"RINGRIFT_STARTED_BY_{os.getpid()}"


def current_owners(thread: threading.Thread | None = None) -> Owners:
    """The owners of the calling code, or of a thread that it starts."""
    found, task = {}, None
    for owner, path in owners.get({}).items():
        with suppress(RuntimeError):
            task = asyncio.current_task()
        if owner.owns_caller():
            # `asyncio.to_thread` restores a context that does not name its task.
            path = max(path, owner.threads.get(threading.current_thread(), ()), key=len)
            steps = (
                weakref.ref(step) for step in (task, thread) if step is not None and weakref.ref(step) != owner.task
            )
            found[owner] = (*path, *steps)[:_MAX_DELEGATES]
    return found


def note_waiting_for_stop() -> None:
    """Without wrappers, a thread's maker is unknown. But a stop at exit must not wait for one that waits for that stop."""
    if not may_patch() and asyncio._get_running_loop() is None:
        handles_threads.add(threading.current_thread())


def _run_for(inherited: Owners, function: _Call, /, *arguments: Any, **options: Any) -> Any:
    token, thread = owners.set(inherited), threading.current_thread()
    for owner, path in inherited.items():
        owner.threads[thread] = path
    try:
        return function(*arguments, **options)
    finally:
        owners.reset(token)
        for owner in inherited:
            owner.threads.pop(thread, None)


def _start_thread(original: _Call, thread: threading.Thread) -> None:
    inherited, run = current_owners(thread), thread.run
    if any(owner.handles for owner in inherited):
        handles_threads.add(thread)

    @wraps(getattr(run, "__func__", run))
    def run_once(_: threading.Thread) -> None:
        vars(thread).pop("run", None)  # It forms a reference cycle.
        _run_for(inherited, run)

    # It must be a method, because Sentry takes its function and passes the thread.
    vars(thread)["run"] = MethodType(run_once, thread)
    original(thread)


def _submit(original: _Call, pool: object, function: _Call, /, *arguments: Any, **options: Any) -> Any:
    """Each call has the owners of its submitter. A thread that the pool creates for it has none."""
    if type(pool).__name__ != "InterpreterPoolExecutor":  # That one pickles the function.
        function = partial(_run_for, current_owners(), function)
    return _run_for({}, original, pool, function, *arguments, **options)


def _make_executor(original: _Call, pool: object, /, *arguments: Any, **options: Any) -> None:
    original(pool, *arguments, **options)
    with suppress(TypeError):  # A subclass may be unhashable.
        _executor_owners[pool] = {owner: (weakref.ref(pool), *path) for owner, path in current_owners().items()}


def _submit_to_processes(original: _Call, pool: object, /, *arguments: Any, **options: Any) -> Any:
    """A pool starts its processes on demand, but they belong to its maker."""
    token = owners.set(_executor_owners.get(pool, {}) if isinstance(pool, Hashable) else {})
    try:
        return original(pool, *arguments, **options)
    finally:
        owners.reset(token)


@contextmanager
def _recording(*objects: object) -> Iterator[Start]:
    start, found = Start(os.urandom(8).hex(), objects=tuple(map(weakref.ref, objects))), current_owners()
    try:
        for owner, path in found.items():
            owner.expect(start, path)
        yield start
        for owner in found:
            owner.add(start)
    finally:
        start.is_complete = True


def _marked(environment: Any, start: Start) -> Any:
    with suppress(TypeError, ValueError):  # The wrapped function reports a bad argument.
        if environment is None:  # `os.environ` lacks what `os.putenv` and C libraries have set.
            entries: Any = ctypes.POINTER(ctypes.c_char_p).in_dll(ctypes.pythonapi, "environ")
            texts = map(os.fsdecode, list(takewhile(bool, entries)))
            environment = dict(text.split("=", 1) for text in texts if text.find("=") > 0)
        return {**environment, mark_variable(): start.mark}
    return environment


def _popen(original: _Call, process: Any, /, *arguments: Any, **options: Any) -> None:
    with _recording(process) as start:
        if len(arguments) <= 10:  # The eleventh is `env`.
            options["env"] = _marked(options.get("env"), start)
        original(process, *arguments, **options)
        start.pid = process.pid


def _start_process(original: _Call, process: Any, /, *arguments: Any, **options: Any) -> None:
    with _recording(process) as start:
        start.is_pool_worker = getattr(getattr(process, "_target", None), "__module__", None) in _POOLS
        start.pool = pool_being_made() if start.is_pool_worker else None
        original(process, *arguments, **options)
        start.pid = process.pid


async def _uvloop_process(original: _Call, /, *arguments: Any, env: Any = None, **options: Any) -> Any:
    with _recording() as start:
        transport, protocol = await original(*arguments, env=_marked(env, start), **options)
        start.pid = transport.get_pid()
        with suppress(TypeError):
            start.objects = (weakref.ref(protocol),)
    return transport, protocol


def _posix_spawn(original: _Call, path: Any, argv: Any, env: Any, /, **options: Any) -> Any:
    with _recording() as start:
        start.pid = original(path, argv, _marked(env, start), **options)
    return start.pid


def _system(original: _Call, command: Any) -> Any:
    with _recording() as start:
        return original(f"{mark_variable()}={start.mark} exec /bin/sh -c {shlex.quote(os.fsdecode(command))} sh")


def _fork(original: _Call) -> Any:
    with _recording() as start:
        name, result = mark_variable(), original()
        start.pid = result if isinstance(result, int) else result[0]
        if start.pid == 0:
            os.environ[name] = start.mark
            # /proc shows that variable only after an exec, but the name of a mapped file until then.
            with suppress(AttributeError, OSError, ValueError):  # Many builds of Python lack `os.memfd_create`.
                descriptor = ctypes.pythonapi.memfd_create(f"{name}={start.mark}".encode(), 0)
                with os.fdopen(descriptor, "wb") as file:
                    _fork_marks.append(mmap.mmap(descriptor, file.truncate(1)))
    return result


def _wait(original: _Call, process: Any, /, *arguments: Any, **options: Any) -> Any:
    try:
        waits[threading.get_ident()] = (process.pid, current_owners())
        return original(process, *arguments, **options)
    finally:
        waits.pop(threading.get_ident(), None)


async def _wait_async(original: _Call, process: Any, /, *arguments: Any, **options: Any) -> Any:
    """Another task may only watch a shared process. The owner waits through it if its cancellation arrives there."""
    key, found = object(), current_owners()
    try:
        waits[key] = (process.pid, {owner: path for owner, path in found.items() if not path or owner.task is None})
        return await original(process, *arguments, **options)
    except asyncio.CancelledError:
        for owner in found:
            owner.note_cancelled_wait(process.pid)
        raise
    finally:
        waits.pop(key, None)


@cache
def _wrap(home: Any, name: str, hook: _Call, always: bool = False) -> None:
    if (original := getattr(home, name, None)) is None:  # A test's fake was in place when this module was imported.
        return

    @wraps(original)
    def wrapper(*arguments: Any, **options: Any) -> Any:
        return hook(original, *arguments, **options) if always or current_owners() else original(*arguments, **options)

    @wraps(original)
    async def async_wrapper(*arguments: Any, **options: Any) -> Any:
        return await wrapper(*arguments, **options)

    setattr(home, name, async_wrapper if inspect.iscoroutinefunction(hook) else wrapper)
    if isinstance(original, BuiltinFunctionType):
        wrapper.__module__ = home.__name__  # pickle finds it there.
        for module in list(sys.modules.values()):  # These may have run `from os import system`.
            if type(module) is ModuleType and module is not original.__self__ and vars(module).get(name) is original:
                setattr(module, name, wrapper)


def record_waits() -> None:
    if not may_patch():
        return
    for home, name in ((_REAL.Popen, "wait"), (_REAL.Popen, "communicate"), (BaseProcess, "join")):
        _wrap(home, name, _wait, always=True)


def install() -> None:
    """Only the first owner pays for this, and an import does not."""
    if may_patch():
        _install(getattr(sys.modules.get("uvloop"), "Loop", None))


@cache
def _install(uvloop: type | None) -> None:
    record_waits()
    _wrap(threading.Thread, "start", _start_thread)
    _wrap(ThreadPoolExecutor, "submit", _submit)
    _wrap(ApplyResult, "wait", wait_in_steps)
    if sys.platform == "linux":
        _wrap(ProcessPoolExecutor, "__init__", _make_executor)
        _wrap(ProcessPoolExecutor, "submit", _submit_to_processes)
        _wrap(_REAL.Popen, "__init__", _popen)
        _wrap(BaseProcess, "start", _start_process)
        _wrap(AsyncProcess, "__init__", _start_process)
        _wrap(AsyncProcess, "wait", _wait_async)
        _wrap(AsyncProcess, "communicate", _wait_async)
        _wrap(os, "system", _system)
        _wrap(os, "fork", _fork)
        _wrap(os, "forkpty", _fork)
        _wrap(os, "posix_spawn", _posix_spawn)
        _wrap(os, "posix_spawnp", _posix_spawn)
        if uvloop is not None:
            _wrap(uvloop, "subprocess_exec", _uvloop_process)
            _wrap(uvloop, "subprocess_shell", _uvloop_process)
