"""Plain dataclasses to JSON and back, with each type's reader built once for the whole process.

The SDK makes a converter for every run of a workflow, and each would build its readers anew:
17 ms for a nomination's case alone. Readers depend on the type and on nothing else.
"""

from dataclasses import replace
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

from suyton.domain.rules.rulebook import Rulebook
from suyton.payloads.rules_by_sum import RULES_SUM


class SharedRules(PydanticJSONPlainPayloadConverter):
    """Cases that name the same rules hold one rulebook between them, for as long as any does."""

    def __init__(self) -> None:
        super().__init__()
        self._held: WeakValueDictionary[bytes, Rulebook] = WeakValueDictionary()

    def from_payload(self, payload: Payload, type_hint: type | None = None) -> Any:
        message = super().from_payload(payload, type_hint)
        if RULES_SUM not in payload.metadata or isinstance(message, dict):
            return message
        shared = self._held.setdefault(payload.metadata[RULES_SUM], message.rulebook)
        return replace(message, rulebook=shared)


_JSON = SharedRules()


class SharedReaders(CompositePayloadConverter):
    """The SDK's Pydantic converter, sharing its readers between runs."""

    def __init__(self) -> None:
        super().__init__(
            *(
                _JSON if isinstance(converter, JSONPlainPayloadConverter) else converter
                for converter in DefaultPayloadConverter.default_encoding_payload_converters
            )
        )


DATA_CONVERTER = DataConverter(payload_converter_class=SharedReaders)
