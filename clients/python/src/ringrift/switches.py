"""Environment variables that turn a part of the client off."""

import os

from .errors import ConfigurationError

_ON, _OFF = ("on", "true", "1", "yes"), ("off", "false", "0", "no")


def is_on(variable: str) -> bool:
    value = os.environ.get(variable, "").strip() or "on"
    if value.lower() not in _ON + _OFF:
        raise ConfigurationError(f"{variable}={value} is not allowed: set it to on or off.")
    return value.lower() in _ON


def may_patch() -> bool:
    """Whether the client may wrap functions of the standard library."""
    return is_on("RINGRIFT_PATCH")
