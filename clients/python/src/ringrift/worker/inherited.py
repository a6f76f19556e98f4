"""Settings that programs make under their `__main__` guard, and that the process of an isolated function takes over."""

import logging
import multiprocessing
from contextlib import suppress
from typing import Any


def collect() -> dict[str, Any]:
    """Runs in the worker."""
    root = logging.getLogger()
    method = multiprocessing.get_start_method(allow_none=True)
    formatter = next((handler.formatter for handler in root.handlers if handler.formatter is not None), None)
    return {
        # Any use of multiprocessing sets the default, which must not keep the function from choosing.
        "start_method": method if method != multiprocessing.get_all_start_methods()[0] else None,
        "log_level": root.level if root.handlers else None,
        "log_format": [formatter._fmt, formatter.datefmt] if type(formatter) is logging.Formatter else None,
    }


def apply(settings: dict[str, Any]) -> None:
    """Runs in the child, after the imports. What they have set stays."""
    if settings["start_method"] is not None and multiprocessing.get_start_method(allow_none=True) is None:
        multiprocessing.set_start_method(settings["start_method"])
    root = logging.getLogger()
    # A handler of the root logger would turn the function's own `logging.basicConfig` into a no-op.
    if settings["log_level"] is not None and not root.handlers and logging.lastResort is not None:
        root.setLevel(settings["log_level"])
        logging.lastResort.setLevel(logging.NOTSET)
        if settings["log_format"] is not None:
            with suppress(ValueError):  # The format is not in the style with %.
                logging.lastResort.setFormatter(logging.Formatter(*settings["log_format"]))
