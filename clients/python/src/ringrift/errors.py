"""What this package raises. Refusals by an agent are named like the codes of its API."""

from collections.abc import Mapping
from datetime import datetime, timedelta
from typing import Any, ClassVar

lazy from .model import WorkItem


class RingRiftError(Exception):
    """The base class of this package's exceptions, except `Interrupted`."""


class ConfigurationError(RingRiftError):
    """A variable or an argument that cannot be used; the message names it and says what is allowed."""


class PermissionDenied(ConfigurationError):
    """Kubernetes refuses what a `kube://` address needs. The message names the permission."""


class AgentUnreachable(RingRiftError):
    """No agent can be reached."""


class LockLost(RingRiftError):
    """A lock expired or was taken away while in use."""


class WorkFailed(RingRiftError):
    """A result was asked for, but its item has failed or was cancelled. The message has the worker's error and traceback.

    :ivar item: the `WorkItem`, with its `config`, `error` and `history`
    """

    def __init__(self, item: WorkItem) -> None:
        super().__init__(item)
        self.item = item

    def __str__(self) -> str:
        item = self.item
        ending = "was cancelled" if item.status == "cancelled" else "failed"
        where = f" on {item.claimed_by}, in attempt {item.attempts} of {item.max_attempts}" if item.claimed_by else ""
        return f"The work item {item.work_id} {ending}{where}" + ("." if item.error is None else f":\n{item.error}")


class ResultsMissing(RingRiftError):
    """Results were asked for, but their items were never submitted, forgotten or deleted, or have not ended. The message names them."""


class WorkerStuck(RingRiftError):
    """Raised by `run` if a function does not end after it was interrupted. Let the process exit, so that it restarts."""


class CleanupCutShort(RingRiftError):
    """Raised at the end of `lead` or `run` if a function's clean-up did not finish within `grace`."""


class Retry(RingRiftError):
    """Raised by a worker's function: give the work back, to be tried again. While `work.stopping`, that costs no attempt.

    :param after: when it may be claimed again, as for `Postpone`; None: as the work item's `retry_seconds` say
    """

    def __init__(
        self, message: str = "given back by its worker", after: float | timedelta | datetime | None = None
    ) -> None:
        super().__init__(message)
        self.after = after


class Postpone(RingRiftError):
    """Raised by a worker's function: this work cannot be done yet. It waits, and that costs no attempt.

    :param reason: is shown with the pending item
    :param after: seconds, a `timedelta`, or a time with a time zone; at most 30 days from now
    """

    def __init__(self, reason: str = "postponed by its worker", after: float | timedelta | datetime = 60) -> None:
        super().__init__(reason)
        self.after = after


class GiveUp(RingRiftError):
    """Raised by a worker's function: this work fails permanently, however many attempts it has left."""


class Interrupted(BaseException):
    """Raised inside code that has to stop: a worker or leader function, or the block that a lock guards.

    It is not an `Exception`, so `except Exception` does not catch it. Clean up and let it pass.
    """


class ApiError(RingRiftError):
    """The agent rejected the request.

    :ivar code: the constant that stands for the reason
    :ivar status: of HTTP
    :ivar details: what belongs to the reason, by name
    """

    code: str = "UNKNOWN"
    by_code: ClassVar[dict[str, type[ApiError]]] = {}

    def __init__(self, message: str, *, status: int = 0, details: Mapping[str, Any] | None = None) -> None:
        super().__init__(message)
        self.status = status
        self.details: Mapping[str, Any] = details or {}

    def __init_subclass__(cls, *, code: str) -> None:
        cls.code = code
        ApiError.by_code[code] = cls

    @staticmethod
    def of(status: int, document: Any) -> ApiError:
        """The exception that stands for an agent's answer; an ApiError itself where the code is not known here."""
        # A gateway's own JSON may have a code too.
        if not isinstance(document, dict) or not all(isinstance(document.get(name), str) for name in ("code", "error")):
            cause = "a proxy may be unable to reach the agent." if status >= 500 else "is this a RingRift agent?"
            return ApiError(f"HTTP {status} without an explanation: {cause}", status=status)
        code = document["code"]
        error = ApiError.by_code.get(code, ApiError)(document["error"], status=status, details=document.get("details"))
        error.code = code
        return error


class InvalidRequest(ApiError, code="INVALID_REQUEST"):
    """The request is malformed; `details` name each field that is wrong."""


class Unauthorized(ApiError, code="UNAUTHORIZED"):
    """The token is missing or not this cluster's."""


class Forbidden(ApiError, code="FORBIDDEN"):
    """The limited token does not allow this; nothing was applied."""


class NotFound(ApiError, code="NOT_FOUND"):
    """The object does not exist. For a work item that may have been forgotten, `details["reason"]` is "forgotten"."""


class MethodNotAllowed(ApiError, code="METHOD_NOT_ALLOWED"):
    """The path does not take this method."""


class ConfigRefused(ApiError, code="CONFIG_REFUSED"):
    """A configuration was refused as a whole."""


class VersionConflict(ApiError, code="VERSION_CONFLICT"):
    """The key's version differs from `if_version`."""


class NotClaimant(ApiError, code="NOT_CLAIMANT"):
    """Another node holds this work."""


class StaleAttempt(ApiError, code="STALE_ATTEMPT"):
    """This attempt is over: the work was given back or reassigned."""


class WrongState(ApiError, code="WRONG_STATE"):
    """The object's current state does not allow this request."""


class Locked(ApiError, code="LOCKED"):
    """The lock has another owner."""


class NotOwner(ApiError, code="NOT_OWNER"):
    """The caller does not hold the lock."""


class AlreadyExists(ApiError, code="ALREADY_EXISTS"):
    """An object with this name already exists."""


class KeyReused(ApiError, code="KEY_REUSED"):
    """The Idempotency-Key came with another request before."""


class CursorExpired(ApiError, code="CURSOR_EXPIRED"):
    """The changes of keys after this cursor are not known."""


class StaleEpoch(ApiError, code="STALE_EPOCH"):
    """Another node has become the leader: stop acting as the leader."""


class TooLarge(ApiError, code="TOO_LARGE"):
    """The request body is too large."""


class UriTooLong(ApiError, code="URI_TOO_LONG"):
    """The address of the request is too long."""


class TooManyRequests(ApiError, code="TOO_MANY_REQUESTS"):
    """The outside port limits the rate of requests; nothing was applied."""


class HeadersTooLarge(ApiError, code="HEADERS_TOO_LARGE"):
    """The headers of the request are too large."""


class Internal(ApiError, code="INTERNAL"):
    """The agent failed; its log says why."""


class NotReady(ApiError, code="NOT_READY"):
    """The agent has no view of its cluster yet, or the replicated state is lost."""


class Overloaded(ApiError, code="OVERLOADED"):
    """Too many requests at once; nothing was applied."""


class RaftDisabled(ApiError, code="RAFT_DISABLED"):
    """The stage or `consensus.mode` switches the replicated state off."""


class NoQuorum(ApiError, code="NO_QUORUM"):
    """A majority of voters cannot be reached; nothing was applied."""


class UpgradePending(ApiError, code="UPGRADE_PENDING"):
    """Some voter runs a version that does not know this yet; nothing was applied."""


class OutcomeUnknown(ApiError, code="OUTCOME_UNKNOWN"):
    """The request may or may not have been applied."""


class LimitExceeded(ApiError, code="LIMIT_EXCEEDED"):
    """The replicated state is full."""
