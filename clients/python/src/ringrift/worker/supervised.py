"""What isolated functions and commands have in common: a process tree for each work item."""

import asyncio
from abc import ABC, abstractmethod
from collections.abc import Mapping, Sequence

from ..output.pipes import OutputPipes, Sink, unbuffered_python
from ..process.exits import describe_exit, oom_kills
from ..process.tree import ProcessTree
from .handle import Work
from .outcome import Outcome
from .startup import WORK_ID_VARIABLE


class SupervisedExecution(ABC):
    def __init__(self, work: Work, grace: float) -> None:
        self._work = work
        self._grace = grace
        self._tree: ProcessTree | None = None
        self._output: Sink | None = None
        self._pipes: OutputPipes | None = None
        self._oom_kills: int | None = None
        self._must_end = False

    async def run(self, output: Sink | None) -> Outcome:
        self._output = output
        try:
            return await self._run()
        except (OSError, ValueError) as error:
            return Outcome("failed", error=f"Its process could not be run: {error}")
        finally:
            self.kill()
            if self._pipes is not None:
                self._pipes.redirect(None)

    @abstractmethod
    async def _run(self) -> Outcome: ...

    def announce_shutdown(self) -> None:
        self.interrupt()

    def interrupt(self) -> None:
        self._must_end = True
        if self._tree is not None:
            self._tree.terminate()

    def kill(self) -> None:
        self._must_end = True
        if self._tree is not None:
            self._tree.kill()

    def stack(self) -> str:
        return ""

    async def _start(
        self, command: Sequence[str], environment: Mapping[str, str], pass_fds: Sequence[int] = ()
    ) -> ProcessTree:
        self._oom_kills = oom_kills()
        variables = {**self._variables(), **environment}
        if self._output is None:
            self._tree = await ProcessTree.start(command, variables, pass_fds=pass_fds)
        else:
            self._pipes = OutputPipes(self._output)
            with self._pipes.opened() as streams:
                variables |= unbuffered_python()
                self._tree = await ProcessTree.start(command, variables, pass_fds=pass_fds, streams=streams)
        if self._must_end:
            self._tree.terminate()
        return self._tree

    def _variables(self) -> dict[str, str]:
        work = self._work
        return {
            WORK_ID_VARIABLE: work.id,
            "RINGRIFT_WORK_UID": work.uid,
            "RINGRIFT_WORK_TYPE": work.type,
            "RINGRIFT_WORK_ATTEMPT": str(work.attempt),
            "RINGRIFT_WORK_SLOT": str(work.slot),
        }

    async def _finish(self, tree: ProcessTree) -> int:
        """Waits for the first process, and then ends the others, which could keep a GPU. Returns the status."""
        status = await asyncio.shield(tree.exited)
        await tree.stop(self._grace)
        return status

    def _describe_exit(self, status: int) -> str:
        return describe_exit(status, self._oom_kills, oom_kills())
