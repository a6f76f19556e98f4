"""Jobs with the real joblib, DataLoader, NumPy and pandas. `hack/python --long` installs them."""

from pathlib import Path

import pytest

import ringrift

from .programs import Programs
from .test_pytorch import PYTHON, SECONDS

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(not PYTHON, reason="TORCH_PYTHON names no Python with PyTorch; hack/python --long does"),
]

WORKER = str(Path(__file__).with_name("libraries_worker.py"))


@pytest.mark.parametrize("mode", ["thread", "isolated"])
def test_child_processes_give_their_results_and_end(client: ringrift.Client, programs: Programs, mode: str) -> None:
    worker = programs.start(PYTHON, WORKER, mode)

    for reads_stopping in (False, True):
        item = client.work.submit("processes", {"reads_stopping": reads_stopping}, max_attempts=1)
        done = client.work.wait(item.work_id, SECONDS)
        assert (done.error, done.result) == (None, [[0, 1, 4, 9, 16, 25, 36, 49]] * 43)

    worker.terminate()
    assert worker.wait(SECONDS) == 0


def test_tables_and_arrays_arrive_whole_or_are_refused(client: ringrift.Client, programs: Programs) -> None:
    def returned(name: str) -> ringrift.WorkItem:
        return client.work.wait(client.work.submit("values", {"name": name}).work_id, SECONDS)

    programs.start(PYTHON, WORKER)

    assert "2 rows with the label 0" in returned("folds").error
    assert returned("renumbered").result == {"loss": {"0": 0.5, "1": 1.5, "2": 0.5, "3": 1.5}}
    assert returned("mean").result == {"loss": 1.0}
    assert returned("masked").result == [1, None]
    assert returned("rows").result == [{"step": 1, "day": "2030-01-02"}, {"step": 2, "day": "2030-01-03"}]
    assert returned("row").result == {"step": 1, "day": "2030-01-02"}
    assert returned("records").result == [{"index": 0, "loss": 0.5}, {"index": 1, "loss": 1.5}]
