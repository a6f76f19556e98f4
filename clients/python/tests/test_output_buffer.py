"""What is kept of a job's output, and in which order it is sent."""

import logging
import random
import re

import pytest

from ringrift.output.buffer import ERROR_BYTES, HEAD_BYTES, TAIL_BYTES, OutputBuffer
from ringrift.output.fields import FieldFormatter
from ringrift.output.upload import Upload


def committed(*writes):
    buffer = OutputBuffer()
    for data in writes:
        buffer.write(data)
    buffer.commit(final=True)
    return buffer


def send(upload, now, ending=False):
    upload.begin_round(now, ending)
    messages = []
    while message := upload.next_message():
        message.data.decode()
        upload.delivered(message)
        messages.append(message)
        assert len(messages) < 100
    return messages


def assembled(messages):
    """The bytes by offset, with NUL for those that were not sent."""
    whole = bytearray(max(message.offset + len(message.data) for message in messages))
    for message in messages:
        whole[message.offset : message.offset + len(message.data)] = message.data
    return bytes(whole)


def test_a_progress_bar_leaves_its_last_state():
    buffer = committed(b"start\r\n", *(b"\r%d%%" % percent for percent in range(101)), b"\nend\n")
    assert buffer.read(0, 100) == (0, b"start\r\n\r100%\nend\n")
    assert buffer.last_lines() == "start\n100%\nend"


def test_invalid_bytes_are_replaced_and_split_characters_are_not():
    buffer = OutputBuffer()
    buffer.write(b"\xff \xe2\x82")
    buffer.commit()
    buffer.write(b"\xac \xe2")
    buffer.commit(final=True)
    assert buffer.last_lines() == "\ufffd € \ufffd"


def test_the_last_lines_have_no_colours_and_at_most_four_kib():
    lines = committed("€".encode() * 5000, b"\x1b[31mred\x1b[0m\n").last_lines()
    assert lines.endswith("€red") and ERROR_BYTES - 3 < len(lines.encode()) <= ERROR_BYTES


def test_output_that_fits_is_sent_whole_and_in_order():
    buffer = OutputBuffer()
    upload = Upload(buffer, 0)
    text = b"x" * (HEAD_BYTES + TAIL_BYTES)
    buffer.write(text)
    messages = send(upload, 1) + send(upload, 2, ending=True)
    assert b"".join(message.data for message in messages) == text
    assert [message.last for message in messages[-2:]] == [False, True]


def test_a_job_that_prints_nothing_sends_nothing():
    assert send(Upload(OutputBuffer(), 0), 1, ending=True) == []


def nested_bars(step):
    """What tqdm writes for an outer bar and two inner ones."""
    return b"\router %d" % step + b"\n\rinner %d\x1b[A" % step + b"\n\n\rthird %d\x1b[A\x1b[A" % step


def test_inner_bars_are_sampled_like_the_outer_one():
    buffer = OutputBuffer()
    upload = Upload(buffer, 0)
    sent = []
    for second in range(1, 7):
        for step in range(20):
            buffer.write(nested_bars(100 * second + step))
        sent += [message.data for message in send(upload, second)]
    assert sent == [b"\router %d\n\rinner %d\n\rthird %d\x1b[A\x1b[A" % (step, step, step) for step in (119, 619)]


@pytest.mark.parametrize("piece", [1, 7, 10_000])
def test_inner_bars_do_not_push_the_cause_out_of_the_error(piece):
    data = b"the cause\n" + b"".join(map(nested_bars, range(200))) + b"\rthe end\n"
    buffer = OutputBuffer()
    for write in re.findall(rb"(?:\x1b\[A|[^\x1b]){1,%d}" % piece, data):
        buffer.write(write)
        buffer.commit()
    assert buffer.last_lines() == "the cause\nthe end"


def test_a_bar_alone_is_sent_every_five_seconds():
    buffer = OutputBuffer()
    upload = Upload(buffer, 0)
    sent = []
    for second in range(1, 12):
        buffer.write(b"\r%d" % second)
        sent += [message.data for message in send(upload, second)]
    assert sent == [b"\r1", b"\r6", b"\r11"]


@pytest.mark.parametrize("seed", range(20))
def test_a_flood_is_sent_at_a_bounded_rate_and_keeps_its_head_and_newest_lines(seed):
    chance = random.Random(seed)
    buffer = OutputBuffer()
    upload = Upload(buffer, 0)
    printed, messages = b"", []
    for second in range(1, 11):
        data = "".join(chance.choices("a€\n", k=50)).encode() * chance.choice([1, 100, 1000, 8000])
        buffer.write(data)
        printed += data
        if chance.random() < 0.3:
            upload.overloaded()
        messages += send(upload, second)
        assert assembled(messages).endswith(printed[-4000:]), "a SIGKILL now would lose the last lines"
    assert sum(len(message.data) for message in messages) < (256 + 10 * 37) << 10

    whole = assembled(messages + send(upload, 11, ending=True))
    assert whole[:HEAD_BYTES] == printed[:HEAD_BYTES]
    assert whole[3 - TAIL_BYTES :] == printed[3 - TAIL_BYTES :]


def test_fields_stand_on_the_first_line_and_are_quoted():
    record = logging.makeLogRecord({"msg": "failed\ntrace", "work_id": 'a "b"\n', "work_type": "t", "attempt": 2})
    assert FieldFormatter().format(record) == 'failed work_id="a \\"b\\"\\n" work_type=t attempt=2\ntrace'
