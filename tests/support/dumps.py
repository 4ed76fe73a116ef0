"""Dump everything that a service stores as lines, for tests that search for leaks."""

import base64
import hashlib
import json
import re
from collections.abc import Iterator, Mapping
from itertools import product
from pathlib import Path
from typing import Any

from google.protobuf.message import Message
from sqlalchemy import Engine, inspect, text
from temporalio.api.common.v1 import Payload
from temporalio.client import Client

from suyton.adapters.ballot_encryption import ballot_paper_padding
from suyton.adapters.payloads.codec import AesGcmCodec
from suyton.domain.ballot.ballot import Choices
from suyton.domain.ballot.published_count import PublishedBallotPaper

Lines = list[bytes]

A_CHOICE = re.compile(rb"""["'](?:yes|no|abstain)\\*["'](?!\s*:)|Choice\.(?:YES|NO|ABSTAIN)\b""")
"""A choice as a value, in JSON at whatever depth or in Python's own writing. As a key it names a
total, which is no secret once it is counted."""


def dump_rows(engine: Engine) -> dict[str, Lines]:
    """Every row of every table, as bytes."""
    with engine.connect() as connection:
        return {
            table: [b"|".join(map(_written, row)) for row in connection.execute(text(f'SELECT * FROM "{table}"'))]
            for table in inspect(connection).get_table_names()
        }


def _written(value: Any) -> bytes:
    if isinstance(value, bytes | memoryview):
        return bytes(value) + b"|" + bytes(value).hex().encode()
    if isinstance(value, dict | list):
        return json.dumps(value, ensure_ascii=False).encode()
    return str(value).encode()


def read_database_files(engine: Engine) -> Lines:
    """The files of an SQLite database with its write-ahead log, as a backup would take them."""
    name = engine.url.database
    if engine.dialect.name != "sqlite" or name is None:
        return []
    return [path.read_bytes() for path in sorted(Path(name).parent.glob(f"{Path(name).name}*"))]


async def events(client: Client, workflow_ids: list[str], codec: AesGcmCodec) -> Lines:
    """Every event of these histories, with all it carries decoded by the codec's key."""
    lines: Lines = []
    for workflow_id in workflow_ids:
        history = await client.get_workflow_handle(workflow_id).fetch_history()
        for event in history.events:
            carried = await codec.decode(list(list_payloads(event)))
            texts = (part.data for part in carried)
            lines.append(b"|".join((event.SerializeToString(), *texts)))
    return lines


def list_payloads(message: Message) -> Iterator[Payload]:
    """Every payload anywhere in a message."""
    if isinstance(message, Payload):
        yield message
        return
    for field, value in message.ListFields():
        if field.message_type is None:
            continue
        if field.message_type.GetOptions().map_entry:
            inner = [map_value for map_value in value.values() if isinstance(map_value, Message)]
        else:
            inner = list(value) if field.is_repeated else [value]
        for inner_message in inner:
            yield from list_payloads(inner_message)


def forms_of(choices: Choices, size: int) -> set[bytes]:
    """List what would reveal a paper: its usual serializations and their hashes, in common encodings.

    ``size`` is that of the padded paper. Anyone who wants to test a guess at a voter's choices can compute all of
    these.
    """
    plain = {
        *_serializations(choices),
        ballot_paper_padding.serialize_padded_ballot_paper(PublishedBallotPaper(choices), size),
    }
    hashes = {
        hashlib.new(name, writing, usedforsecurity=False).digest()
        for name, writing in product(("md5", "sha1", "sha256", "blake2b"), plain)
    }
    return plain | {encoded for form in plain | hashes for encoded in _encodings(form)}


def _serializations(choices: Choices) -> Iterator[bytes]:
    ordered = dict(sorted(choices.items()))
    wholes: tuple[Mapping[str, Any], ...] = (
        choices,
        ordered,
        {"choices": ordered},
        {"choices": ordered, "voter_id": "", "voter_name": ""},
    )
    for whole, separators in product(wholes, ((",", ":"), (", ", ": "))):
        yield json.dumps(whole, ensure_ascii=False, separators=separators).encode()
        yield json.dumps(whole, separators=separators).encode()
    for values in (list(choices.values()), list(ordered.values())):
        yield json.dumps(values).encode()
        yield json.dumps(values, separators=(",", ":")).encode()
        yield ",".join(values).encode()
        yield "".join(values).encode()


def _encodings(content: bytes) -> Iterator[bytes]:
    yield content.hex().encode()
    yield base64.b64encode(content).rstrip(b"=")
    yield base64.urlsafe_b64encode(content).rstrip(b"=")
    if len(content) >= 16:  # a sum as it is; a shorter writing stands among the plain ones
        yield content
