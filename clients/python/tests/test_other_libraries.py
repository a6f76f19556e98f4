"""Jobs, leaders and locks beside real libraries that patch the same functions, or keep state in threads."""

import json
import sys

import pytest
from sqlalchemy import create_engine, select
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column, scoped_session, sessionmaker

import ringrift

from .programs import working


@pytest.mark.parametrize(
    "order",
    [
        "sentry ringrift",
        "ringrift sentry",
        "opentelemetry ringrift",
        pytest.param("ringrift opentelemetry", marks=pytest.mark.long),
    ],
)
def test_threads_and_processes_work_in_any_order_of_patching(environment, programs, here, work_type, order):
    program = programs.start(sys.executable, str(here / "traced_program.py"), work_type, *order.split())

    assert program.wait(120) == 0
    assert "Traceback" not in program.output()


def test_a_web_framework_can_answer_with_an_item(client, work_type):
    # The runs on other versions of Python collect this file without these libraries.
    from fastapi.encoders import jsonable_encoder
    from pydantic import TypeAdapter

    client.worker(work_type)(lambda work: {"loss": 1})
    pending = client.work.submit(work_type)
    with working(client):
        items = [pending, client.work.wait(pending.work_id, 60)]
    declared = TypeAdapter(list[ringrift.WorkItem])

    for answer in (jsonable_encoder(items), json.loads(declared.dump_json(items))):
        assert [(one["status"], one.get("result")) for one in answer] == [("pending", None), ("completed", {"loss": 1})]
    assert declared.validate_json(declared.dump_json(items)) == items


class Base(DeclarativeBase):
    pass


class Row(Base):
    __tablename__ = "rows"
    name: Mapped[str] = mapped_column(primary_key=True)


@pytest.fixture
def session(tmp_path):
    Base.metadata.create_all(engine := create_engine(f"sqlite:///{tmp_path}/rows.db"))
    yield scoped_session(sessionmaker(engine))
    engine.dispose()


@pytest.mark.parametrize("ending", ["error", "flushed", "duplicate", "postponed"])
def test_the_next_job_does_not_inherit_a_failed_jobs_transaction(client, work_type, session, ending):
    @client.worker(work_type)
    def job(work):
        name = work.config["name"]
        session.add(Row(name="first" if name == "duplicate" else name))
        if name in ("flushed", "duplicate"):
            session.flush()
        if name == ending:
            raise ringrift.Postpone("later", after=600) if name == "postponed" else ValueError(name)
        session.commit()

    items = [client.work.submit(work_type, {"name": name}, max_attempts=1) for name in ("first", ending, "last")]
    with working(client):
        assert client.work.wait(items[-1].work_id, 60).status == "completed"

    assert set(session.scalars(select(Row.name))) == {"first", "last"}


def test_a_restarted_leader_does_not_inherit_its_transaction(client, work_type, session):
    names = ["last", "error"]

    def start(cluster):
        with cluster.lock(work_type):
            session.add(Row(name=names.pop()))
            if names:
                raise ValueError
            session.commit()
        client.stop()

    assert client.start_leader(start, fenced=True).wait(60)
    assert set(session.scalars(select(Row.name))) == {"last"}


MOCKED = """
import os, subprocess, threading
from unittest import mock
import ringrift, ringrift.testing

client = ringrift.Client()

def job(_):
    with client.lock(NAME):
        thread = threading.Thread(target=subprocess.run, args=[["convert"]])
        thread.start(); thread.join()
    client.stop()

def test_with_the_stand_in(fp):
    def copies(work):
        with client.lock(NAME):
            os.system("copy a b")

    start, calls = threading.Thread.start, fp.register(["convert"])
    with mock.patch("os.system") as system:
        assert [ringrift.testing.run(function).status for function in (job, copies)] == ["completed"] * 2
    system.assert_called_once_with("copy a b")
    assert calls.call_count() == 1 and threading.Thread.start is start

def test_with_an_agent(fp):
    calls = fp.register(["convert"], occurrences=2)
    assert client.start_leader(job, fenced=True).wait(60)
    client.worker(NAME)(job)
    client.work.submit(NAME)
    client.run(max_items=1)
    assert calls.call_count() == 2
"""


def test_a_users_tests_may_mock_processes(environment, programs, work_type):
    (programs.directory / "test_mocked.py").write_text(f"NAME = {work_type!r}{MOCKED}")

    assert programs.start(sys.executable, "-m", "pytest").wait(120) == 0
