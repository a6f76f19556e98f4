"""Turns the bytes of users' files into text."""

import codecs


def decode(content: bytes | bytearray, encoding: str = "UTF-8", is_complete: bool = True) -> str:
    """The text without a byte-order mark.

    :param is_complete: False if the file is still being written, and so may end within a character
    :raises ValueError: the message continues a sentence that begins with the file's name, and shows no content
    """
    try:
        text = content.decode(encoding) if is_complete else codecs.getincrementaldecoder(encoding)().decode(content)
    except UnicodeDecodeError as error:
        raise ValueError(f"is not {encoding} text: {error.reason} at byte {error.start}") from None
    if "\0" in text:
        raise ValueError(f"is not {encoding} text: it has zero bytes, as UTF-16 and binary files do")
    return text.removeprefix("\ufeff")
