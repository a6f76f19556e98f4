"""The feed of the items that a program waits for."""

import pytest

from ringrift.sweep.feed import common_prefix


@pytest.mark.parametrize(
    ("ids", "prefix"),
    [
        (["run-1"], "run-1"),
        (["run-10", "run-1"], "run-1"),
        (["run-12", "run-2", "run-13"], "run-"),
        (["run-1", "job-1", "run-2"], ""),
    ],
)
def test_the_prefix_is_the_longest_that_covers_every_id(ids: list[str], prefix: str) -> None:
    assert common_prefix(ids) == prefix
