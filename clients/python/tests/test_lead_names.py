"""Which functions share a default name, so that only one of them runs in a pod."""

import functools
import os
import subprocess
import sys
from contextlib import closing
from functools import partial

import pytest

from ringrift.lead_names import DefaultName, name_of_command


def name_of(function):
    with closing(DefaultName(function)) as name:
        return name.text


def start(cluster, queue=None):
    pass


def for_queue(queue):
    return lambda cluster: start(cluster, queue)


def with_variable():
    own = os.urandom(8)
    return lambda cluster: start(cluster, own)


def decorated(function):
    @functools.wraps(function)
    def wrapper(cluster):
        return wrapper and function(cluster)

    return wrapper


class Poller:
    def run(self, cluster):
        pass

    def __call__(self, cluster):
        pass


class Cleaner(Poller):
    pass


def functions():
    return [
        start,
        *(lambda cluster: cluster.kv, lambda cluster: cluster.work),
        *(lambda cluster, queue=queue: queue for queue in "ab"),
        *(partial(start, queue=queue) for queue in ("a", "b", {"a": 1}, {"a": 2}, Poller())),
        *map(for_queue, "ab"),
        with_variable(),
        *map(decorated, (start, for_queue)),
        *(Poller(), Cleaner(), Poller().run, Cleaner().run),
    ]


def test_different_functions_have_different_names_which_do_not_depend_on_the_objects():
    names = [name_of(function) for function in functions()]

    assert len(set(names)) == len(names)
    assert names == [name_of(function) for function in functions()]


def for_tenant(tenant: OnlyForTypeCheckers):  # noqa: F821
    return lambda cluster: start(cluster, tenant)


def test_an_annotation_that_cannot_be_resolved_does_not_matter():
    assert name_of(for_tenant("a")) != name_of(for_tenant("b"))


def test_functions_that_look_the_same_are_numbered_while_they_run():
    with closing(DefaultName(Poller().run)) as first, closing(DefaultName(Poller().run)) as second:
        assert first.text != second.text
        first.close()
        assert name_of(Poller().run) == first.text


def test_a_command_is_named_by_its_arguments_and_its_directory(tmp_path, monkeypatch):
    names = {name_of_command(command) for command in (["run", "a"], ["run", "a"], ["run", "b"], ["run a"])}
    monkeypatch.chdir(tmp_path)

    assert len({*names, name_of_command(["run", "a"])}) == 4


PROGRAM = """
import functools, multiprocessing
from ringrift.lead_names import DefaultName

class Poller:
    def run(self, cluster, queues):
        return cluster in {"a", "b", "c"}

def show():
    print(DefaultName(functools.partial(Poller().run, queues={"x", "y", "z"})).text, flush=True)

if __name__ == "__main__":
    show()
    for method in METHODS:
        child = multiprocessing.get_context(method).Process(target=show)
        child.start()
        child.join()
"""


@pytest.mark.skipif(not hasattr(os, "fork"), reason="it forks")
def test_the_processes_of_one_program_agree_and_other_programs_differ(tmp_path):
    def names(file, *arguments, methods=()):
        (tmp_path / file).write_text(PROGRAM.replace("METHODS", repr(methods)))
        return subprocess.check_output([sys.executable, tmp_path / file, *arguments], text=True).split()

    parent, forked, spawned = names("a.py", methods=("fork", "spawn"))

    assert parent == forked == spawned
    assert len({parent, *names("b.py"), *names("a.py", "reports")}) == 3
