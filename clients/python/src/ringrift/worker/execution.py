"""The ways to run a work item, as the worker sees them."""

from collections.abc import Callable
from typing import Any, Protocol

from ..output.pipes import Sink
from .handle import Work
from .outcome import Outcome

# A garbage collection can take a tenth of a second, which is too much after each of many short items.
COLLECT_AFTER_SECONDS = 1.0
# At a shutdown, work that has used up its grace has this long to clean up.
CLEANUP_SECONDS = 2.0


class Execution(Protocol):
    """One run of a function or command. It belongs to the worker's event loop."""

    async def run(self, output: Sink | None) -> Outcome:
        """Returns when the run has ended and its memory is free. `output` gets a copy of what the run prints."""

    def announce_shutdown(self) -> None:
        """The worker is shutting down, and the grace period begins."""

    def interrupt(self) -> None:
        """The run must end now, but may clean up."""

    def kill(self) -> None:
        """The time for cleaning up is over."""

    def stack(self) -> str:
        """Where its code is at the moment, if that is known."""


class Handler(Protocol):
    """What does the work of one type."""

    @property
    def name(self) -> str:
        """How logs refer to it."""

    def prepare(self, work: Work, grace: float) -> Execution:
        """:param grace: seconds from SIGTERM to SIGKILL"""

    async def close(self, grace: float) -> None:
        """Ends what it has kept between items."""


def function_name(function: Callable[..., Any]) -> str:
    function = getattr(function, "func", function)
    return f"the function {getattr(function, '__qualname__', type(function).__qualname__)}"
