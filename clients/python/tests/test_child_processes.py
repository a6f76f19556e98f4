"""The processes that a job starts behave as they do outside a worker."""

import signal

import pytest

import ringrift

from .programs import Programs

pytestmark = pytest.mark.parametrize("isolate", [False, True], ids=["thread", "isolated"])


def test_a_fork_ends_of_one_sigterm_whenever_it_comes(
    client: ringrift.Client, programs: Programs, work_type: str, isolate: bool
) -> None:
    source = """
        import concurrent.futures

        fork = multiprocessing.get_context("fork")

        def has_usual_signals():
            handlers = [signal.getsignal(signal.SIGTERM), signal.getsignal(signal.SIGINT)]
            is_blocked = signal.SIGTERM in signal.pthread_sigmask(signal.SIG_BLOCK, ())
            return handlers[0] == signal.SIG_DFL and handlers[1] in (signal.default_int_handler, signal.SIG_IGN) and not is_blocked

        def compute_in_c(began):
            began.set()
            sum(range(10**15))

        def terminated(wait):
            began = fork.Event()
            child = fork.Process(target=compute_in_c, args=(began,))
            child.start()
            if wait:
                began.wait()
            child.terminate()
            child.join(30)
            child.kill()
            return child.exitcode

        def job(work):
            with concurrent.futures.ProcessPoolExecutor(1, fork) as executor:
                assert executor.submit(has_usual_signals).result()
            for wait in [True] + [False] * 10:
                assert terminated(wait) == -signal.SIGTERM
            with fork.Pool(2) as pool:
                return pool.map(abs, [-1, -2])
    """
    worker = programs.worker(source, isolate=isolate)

    done = client.work.wait(client.work.submit(work_type, max_attempts=1).work_id, 90)

    assert (done.error, done.result) == (None, [1, 2])
    worker.send_signal(signal.SIGTERM)
    assert worker.wait(60) == 0


def test_definitions_of_the_main_file_reach_a_process_that_cannot_import_it(
    client: ringrift.Client, programs: Programs, work_type: str, isolate: bool
) -> None:
    """This is how joblib sends them."""
    source = """
        import cloudpickle

        class Model:
            @staticmethod
            def square(number):
                return number * number

            def predict(self, number):
                return self.square(number)

        def score(number):
            return Model().predict(number)

        def job(work):
            other = [sys.executable, "-c", "import pickle, sys; print(pickle.load(sys.stdin.buffer)(3))"]
            return int(subprocess.check_output(other, input=cloudpickle.dumps(score)))
    """
    programs.worker(source, isolate=isolate)

    done = client.work.wait(client.work.submit(work_type, max_attempts=1).work_id, 60)

    assert (done.error, done.result) == (None, 9)
