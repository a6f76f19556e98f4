"""The next attempt resumes from the last progress, whatever the heartbeats' thread does when the job ends."""

import pytest

from .programs import given_back

SLOW_MAILBOX = """
    from ringrift.worker.mailbox import Mailbox

    take, taken = Mailbox.take_progress, threading.Event()

    def take_slowly(self):
        if (value := take(self)) is not None:
            taken.set()
            time.sleep(1)
        return value

    Mailbox.take_progress = take_slowly

    def report(work):
        multiprocessing.get_context("fork").Process(target=work.progress, args=("saved",)).start()
        taken.wait()
"""

SLOW_HEARTBEAT = """
    from ringrift.worker.claim import Claim

    heartbeat, sent, arrived = Claim.heartbeat, threading.Event(), threading.Event()

    async def reorder(self, progress, **options):
        if progress == "begun":
            sent.set()
            await asyncio.sleep(1)
        answer = await heartbeat(self, progress, **options)
        if progress == "begun":
            arrived.set()
        await asyncio.to_thread(arrived.wait)
        return answer

    Claim.heartbeat = reorder

    def report(work):
        work.progress("begun")
        sent.wait()
        work.progress("saved")
"""

JOB = """
    def job(work):
        if work.attempt > 1:
            return work.last_progress
        report(work)
        raise ringrift.Retry(after=0)
"""


@pytest.mark.parametrize("delay", [SLOW_MAILBOX, SLOW_HEARTBEAT], ids=["mailbox", "heartbeat"])
def test_the_last_progress_reaches_the_next_attempt(client, programs, work_type, delay):
    programs.worker(delay + JOB)

    assert client.work.wait(client.work.submit(work_type).work_id, 60).result == "saved"


def test_a_worker_with_a_blocked_loop_reports_the_last_progress_of_a_child(client, programs, work_type):
    work_id = client.work.submit(work_type).work_id
    worker = programs.worker(
        """
        import logging

        async def job(work):
            def report_just_before_the_exit(record):
                if "Exiting" in record.msg:
                    child = multiprocessing.get_context("fork").Process(target=work.progress, args=("saved",))
                    child.start()
                    child.join()
                return True

            logging.getLogger("ringrift").addFilter(report_just_before_the_exit)
            mark("blocked")
            time.sleep(600)
        """,
        options="grace=0",
    )
    programs.marked("blocked")

    worker.terminate()

    assert worker.wait(20) == 1
    assert given_back(client, work_id).progress == "saved"
