"""`ringrift run`."""

import pytest

import ringrift

from .programs import RINGRIFT, Programs, alive, all_end


def test_the_item_is_in_the_environment_and_the_status_is_the_outcome(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    script = """
        case $RINGRIFT_WORK_ID in
            *-good) sleep 600 & mark left $!
                echo 1 >> "$RINGRIFT_WORK_PROGRESS_FILE"; echo 2 >> "$RINGRIFT_WORK_PROGRESS_FILE"
                printf %s "[$RINGRIFT_WORK_CONFIG, $RINGRIFT_WORK_ATTEMPT]" > "$RINGRIFT_WORK_RESULT_FILE" ;;
            *-large) wc -c < "$RINGRIFT_WORK_CONFIG_FILE" > "$RINGRIFT_WORK_RESULT_FILE" ;;
            *-bad) exit 3 ;;
            *-hopeless) exit 64 ;;
        esac
    """
    config = {"text": "$(touch pwned) 'ü'\n"}
    client.work.submit(work_type, config, work_id=f"{work_type}-good")
    client.work.submit(work_type, {"text": "x" * 500_000}, work_id=f"{work_type}-large")
    client.work.submit(work_type, work_id=f"{work_type}-hopeless")
    client.work.submit(work_type, work_id=f"{work_type}-bad", retry_seconds=600)

    assert programs.run(script, "--max-idle=0", "--give-up-on=64").wait(60) == 0

    good, large, bad, hopeless = (client.work.get(f"{work_type}-{it}") for it in ("good", "large", "bad", "hopeless"))
    assert (good.result, good.progress) == ([config, 1], 2)
    assert not alive(programs.marked("left"))
    assert large.result > 500_000
    assert (bad.status, bad.error) == ("pending", "The command exited with status 3.")
    assert (hopeless.status, hopeless.attempts) == ("failed", 1)


def test_a_command_that_does_not_exist_claims_nothing(
    client: ringrift.Client, programs: Programs, work_type: str
) -> None:
    item = client.work.submit(work_type)

    assert programs.start(*RINGRIFT, "run", work_type, "--", "./trian.sh").wait(60) == 127
    assert client.work.get(item.work_id).last_attempt == 0


@pytest.mark.long
def test_a_timeout_ends_the_command_and_says_so(client: ringrift.Client, programs: Programs, work_type: str) -> None:
    worker = programs.run("trap '' TERM; sleep 600 & mark child $!; wait", "--grace=0.2")
    client.work.submit(work_type, timeout_seconds=8, max_attempts=1)

    all_end(programs.marked("child"))
    worker.logged("timed out")


def test_a_clean_up_that_is_cut_short_is_an_error(client: ringrift.Client, programs: Programs, work_type: str) -> None:
    worker = programs.run("trap 'sleep 600' TERM; mark began; while :; do sleep 0.1; done", "--grace=0.2")
    client.work.submit(work_type)
    programs.marked("began")

    worker.terminate()

    assert worker.wait(60) == 1
    assert "cut short (grace=0.2)" in worker.output()
