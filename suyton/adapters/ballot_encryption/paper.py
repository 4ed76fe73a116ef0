"""The plaintext of a ballot paper, padded so that all papers of a ballot have one length.

The text is canonical JSON (sorted keys, no whitespace, UTF-8). The padding is that of libsodium's
``sodium_pad`` (ISO/IEC 7816-4): one byte 0x80, then zeros up to the ballot's size.
"""

from collections.abc import Iterable
from contextlib import suppress

from pydantic import TypeAdapter, ValidationError

from suyton.domain.audit import canonical_json
from suyton.domain.ballot.ballot import Ballot, Choice
from suyton.domain.ballot.published import PublishedPaper

_MARK = b"\x80"
_PAPER = TypeAdapter(PublishedPaper)


def size_for(ballot: Ballot) -> int:
    """Return the padded size in bytes of the ballot's longest possible paper.

    It depends only on public data (slate and roll), so a paper's length reveals nothing.
    """
    longest = _longest(Choice)
    paper = PublishedPaper(
        {candidate.nomination_id: Choice(longest) for candidate in ballot.slate},
        "" if ballot.secret else _longest(voter.id for voter in ballot.roll),
        "" if ballot.secret else _longest(voter.name for voter in ballot.roll),
    )
    return len(_text(paper)) + len(_MARK)


def write_paper(paper: PublishedPaper, size: int) -> bytes:
    """Serialize a paper and pad it to ``size`` bytes.

    Raises:
        ValueError: it does not fit, so its length would distinguish it from the others.
    """
    text = _text(paper) + _MARK
    if len(text) > size:
        message = f"a paper of {len(text)} bytes does not fit into {size}"
        raise ValueError(message)
    return text.ljust(size, b"\x00")


def read_paper(content: bytes) -> PublishedPaper:
    """Remove the padding and parse a paper. Raises ValueError if it is invalid."""
    text, mark, rest = content.rpartition(_MARK)
    if not mark or rest.strip(b"\x00"):
        raise ValueError("a sealed paper has no padding")
    with suppress(ValidationError):
        return _PAPER.validate_json(text)
    # Raised outside the handler, because the ValidationError would quote somebody's vote.
    raise ValueError("a sealed paper holds no choices")


def _text(paper: PublishedPaper) -> bytes:
    return canonical_json(_PAPER.dump_python(paper, mode="json")).encode()


def _longest(words: Iterable[str]) -> str:
    return max(words, key=lambda word: len(canonical_json(word).encode()), default="")
