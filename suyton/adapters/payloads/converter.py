"""The Temporal data converter: dataclasses to JSON and back, with cached Pydantic adapters.

The SDK creates a converter for every workflow run, and each would rebuild its type adapters: 17 ms
for a nomination's input alone. They depend only on the type, so the process shares them.
"""

from dataclasses import replace
from threading import Lock
from typing import Any
from weakref import WeakValueDictionary

from temporalio.api.common.v1 import Payload
from temporalio.contrib.pydantic import PydanticJSONPlainPayloadConverter
from temporalio.converter import (
    CompositePayloadConverter,
    DataConverter,
    DefaultPayloadConverter,
    JSONPlainPayloadConverter,
)

from suyton.adapters.payloads.rules_by_hash import RULES_HASH_KEY
from suyton.domain.rules.rulebook import Rulebook


class RulebookSharingConverter(PydanticJSONPlainPayloadConverter):
    """Makes cases with the same rules share one `Rulebook` object, through a weak cache."""

    def __init__(self) -> None:
        super().__init__()
        self._rulebooks_by_hash: WeakValueDictionary[bytes, Rulebook] = WeakValueDictionary()
        self._lock = Lock()

    def from_payload(self, payload: Payload, type_hint: type | None = None) -> Any:
        # Without the lock, every thread of a new worker builds the same adapter. On a busy machine
        # that can take more than the two seconds after which the SDK reports a deadlock.
        with self._lock:
            message = super().from_payload(payload, type_hint)
        if RULES_HASH_KEY not in payload.metadata or isinstance(message, dict):
            return message
        shared_rulebook = self._rulebooks_by_hash.setdefault(payload.metadata[RULES_HASH_KEY], message.rulebook)
        return replace(message, rulebook=shared_rulebook)


_JSON_CONVERTER = RulebookSharingConverter()


class CachedPayloadConverter(CompositePayloadConverter):
    """The SDK's Pydantic converter, with its type adapters shared between workflow runs."""

    def __init__(self) -> None:
        super().__init__(
            *(
                _JSON_CONVERTER if isinstance(converter, JSONPlainPayloadConverter) else converter
                for converter in DefaultPayloadConverter.default_encoding_payload_converters
            )
        )


DATA_CONVERTER = DataConverter(payload_converter_class=CachedPayloadConverter)
