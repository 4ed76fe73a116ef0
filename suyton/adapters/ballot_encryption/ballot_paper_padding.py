"""The plaintext of a ballot paper, padded so that all papers of a ballot have one length.

The text is canonical JSON (sorted keys, no whitespace, UTF-8). The padding is that of libsodium's
``sodium_pad`` (ISO/IEC 7816-4): one byte 0x80, then zeros up to the ballot's size.
"""

from collections.abc import Iterable
from contextlib import suppress

from pydantic import TypeAdapter, ValidationError

from suyton.domain.audit import to_canonical_json
from suyton.domain.ballot.ballot import Ballot, Choice
from suyton.domain.ballot.published_count import PublishedBallotPaper

_PADDING_MARK = b"\x80"
_PAPER_ADAPTER = TypeAdapter(PublishedBallotPaper)


def compute_padded_size(ballot: Ballot) -> int:
    """Return the padded size of the longest possible ballot paper; it uses public data, so reveals no vote."""
    longest_choice = _find_text_with_longest_encoding(Choice)
    ballot_paper = PublishedBallotPaper(
        {candidate.nomination_id: Choice(longest_choice) for candidate in ballot.slate},
        "" if ballot.secret else _find_text_with_longest_encoding(voter.id for voter in ballot.roll),
        "" if ballot.secret else _find_text_with_longest_encoding(voter.name for voter in ballot.roll),
    )
    return len(_serialize_ballot_paper(ballot_paper)) + len(_PADDING_MARK)


def serialize_padded_ballot_paper(ballot_paper: PublishedBallotPaper, size: int) -> bytes:
    """Serialize a ballot paper, padded to ``size`` bytes; raise ValueError if longer, which would make it traceable."""
    text = _serialize_ballot_paper(ballot_paper) + _PADDING_MARK
    if len(text) > size:
        message = f"a paper of {len(text)} bytes does not fit into {size}"
        raise ValueError(message)
    return text.ljust(size, b"\x00")


def parse_padded_ballot_paper(content: bytes) -> PublishedBallotPaper:
    """Remove the padding and parse a paper. Raises ValueError if it is invalid."""
    text, mark, trailing_bytes = content.rpartition(_PADDING_MARK)
    if not mark or trailing_bytes.strip(b"\x00"):
        raise ValueError("a sealed paper has no padding")
    with suppress(ValidationError):
        return _PAPER_ADAPTER.validate_json(text)
    # Raised outside the handler, because the ValidationError would quote somebody's vote.
    raise ValueError("a sealed paper holds no choices")


def _serialize_ballot_paper(ballot_paper: PublishedBallotPaper) -> bytes:
    return to_canonical_json(_PAPER_ADAPTER.dump_python(ballot_paper, mode="json")).encode()


def _find_text_with_longest_encoding(texts: Iterable[str]) -> str:
    return max(texts, key=lambda text: len(to_canonical_json(text).encode()), default="")
