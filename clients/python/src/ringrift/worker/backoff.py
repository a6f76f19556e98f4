"""Keeps a broken worker from using up the attempts of work that others could do. It has no clock and does no I/O.

Failures alone do not tell a broken worker from bad items, so a failing worker holds back only in favour of others:
it rests whenever they have completed something, and leaves last attempts to them while they work.
"""

import math

_FAILURES_IN_A_ROW = 2
_FIRST_REST_SECONDS = 0.5
_LONGEST_REST_SECONDS = 60.0
# A worker that is between two items holds none, but it has just completed one.
_BETWEEN_ITEMS_SECONDS = 5.0


class Backoff:
    """The failures in a row of one worker with one type of work. Times are seconds of any one clock.

    :ivar failures: how many there were
    :ivar observed_at: when `observe` was last called
    """

    def __init__(self) -> None:
        self.succeeded()

    def succeeded(self) -> None:
        self.failures = 0
        self.observed_at = -math.inf
        self._completed: int | None = None
        self._others_hold = False
        self._others_succeed = False
        self._others_completed_at = -math.inf
        self._rest_due = False
        self._next_rest = _FIRST_REST_SECONDS
        self._resting_until = -math.inf

    def failed(self) -> None:
        self.failures += 1
        self._rest_due = True

    @property
    def is_failing(self) -> bool:
        return self.failures >= _FAILURES_IN_A_ROW

    def observe(self, completed: int, others_hold: bool, now: float) -> bool:
        """Takes in the state of the type, and returns whether a rest begins.

        :param completed: its number of completed items, which falls when results expire or are deleted
        :param others_hold: another worker holds one of its items
        """
        others_completed = self._completed is not None and completed > self._completed
        self._completed, self._others_hold, self.observed_at = completed, others_hold, now
        if others_completed:
            self._others_completed_at = now
            self._others_succeed = True
        if not (self._rest_due and self._others_succeed):
            return False
        # Each rest needs a new failure here, and a new success elsewhere.
        self._rest_due = self._others_succeed = False
        self._resting_until = now + self._next_rest
        self._next_rest = min(_LONGEST_REST_SECONDS, 2 * self._next_rest)
        return True

    def assume_others(self) -> None:
        """No agent has answered, so last attempts wait until the next `observe`."""
        self._others_hold = True

    def rest(self, now: float) -> float:
        """Seconds until the worker may claim again."""
        return max(0.0, self._resting_until - now)

    def spares_last_attempts(self, now: float) -> bool:
        return self.is_failing and (self._others_hold or now < self._others_completed_at + _BETWEEN_ITEMS_SECONDS)
