import inspect

import ringrift
import ringrift.testing

from . import reference


def test_the_reference_is_current() -> None:
    assert reference.PAGE.read_text() == reference.page(), "run `make docs`"


def test_everything_public_has_a_docstring() -> None:
    public = reference.exported(ringrift) | reference.exported(ringrift.testing)
    for name, kind in list(public.items()):
        if inspect.isclass(kind):
            public |= {f"{name}.{attribute}": member for attribute, member in reference.members(kind).items()}

    assert "WorkQueue.map" in public
    assert [name for name, value in public.items() if not value.__doc__] == []


def test_both_clients_take_the_same_arguments() -> None:
    def parameters(kind: type) -> dict[str, list[str]]:
        return {name: list(inspect.signature(method).parameters) for name, method in reference.members(kind).items()}

    assert parameters(ringrift.WorkQueue) == parameters(ringrift.AsyncWork)
    assert parameters(ringrift.Keys) == parameters(ringrift.AsyncKeys)
