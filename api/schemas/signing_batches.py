"""Request and response models for signing batches."""

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Annotated

from pydantic import Field, SecretStr, ValidationInfo, field_validator

from api.schemas.fields import Id, RequestBody, build_example_config, build_from_attributes
from suyton.domain.decision.signing_batches import BatchAct, BatchItem, ItemStanding, SigningBatch, SigningBatchStatus


class BatchWanted(RequestBody):
    """The decisions in processing order, and the password or PIN of the signing key."""

    act: BatchAct
    decision_ids: Annotated[list[Id], Field(min_length=1, max_length=1000)]
    secret: SecretStr
    publish: bool = Field(
        False,
        description="Whether what is issued is put on the public list. A batch of several leaves out cancellations, "
        "and amendments of decisions that are not public.",
    )
    expected_revisions: dict[Id, Annotated[int, Field(ge=0)]] | None = Field(
        None, description="The `revision` that was read of each decision, by id. One that has changed is refused."
    )

    model_config = build_example_config(
        act="issue",
        decision_ids=["d-1", "d-2"],
        secret="…",  # noqa: S106 (an example)
        publish=True,
        expected_revisions={"d-1": 3, "d-2": 3},
    )

    @field_validator("expected_revisions")
    @classmethod
    def _require_one_for_each_decision(
        cls, revisions: dict[str, int] | None, info: ValidationInfo
    ) -> dict[str, int] | None:
        decision_ids = info.data.get("decision_ids")
        if revisions is not None and decision_ids and revisions.keys() != set(decision_ids):
            raise ValueError("give one revision for each of decision_ids, and no other")
        return revisions


@dataclass(frozen=True)
class ItemShown:
    """A decision in a batch. ``error`` is its refusal code, and ``facts`` the message's values."""

    decision_id: str
    standing: ItemStanding
    error: str
    facts: Mapping[str, str]
    detail: str
    """The refusal in words, with the way on; empty if there is none."""
    is_public: bool
    """Whether it is done, and on the public list now."""


@dataclass(frozen=True)
class BatchShown:
    """A signing batch and its progress."""

    id: str
    act: BatchAct
    publish: bool
    standing: SigningBatchStatus
    begun_at: datetime
    ended_at: datetime | None
    items: tuple[ItemShown, ...]

    @classmethod
    def from_batch(
        cls,
        batch: SigningBatch,
        at: datetime,
        describe_refusal: Callable[[BatchItem], str],
        public_ids: Collection[str],
    ) -> "BatchShown":
        items = tuple(
            build_from_attributes(
                ItemShown,
                item,
                detail=describe_refusal(item) if item.error else "",
                is_public=item.decision_id in public_ids,
            )
            for item in batch.items
        )
        return build_from_attributes(cls, batch, standing=batch.get_status_at(at), items=items)
