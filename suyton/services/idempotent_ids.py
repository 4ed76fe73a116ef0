"""Derives ids from idempotency keys, so that a retry creates no second object."""

from uuid import NAMESPACE_URL, uuid5

from suyton.domain.roles_and_permissions import Actor
from workflows.base.ids import build_update_id


def derive_part_act_id(actor: Actor, key: str, part: str) -> str:
    """Derive the id of one of several acts that a form performs under one idempotency key."""
    return build_update_id(actor.account_id, derive_id_from_key(f"{key}:{part}", "k"))


def derive_id_from_key(idempotency_key: str, prefix: str) -> str:
    """Derive an id deterministically, so that a retry creates no second object."""
    return f"{prefix}-{uuid5(NAMESPACE_URL, idempotency_key).hex[:10]}"


def derive_fact_id(declaration_act_id: str) -> str:
    return derive_id_from_key(declaration_act_id, "f")


def derive_bulk_act_id(account_id: str, key: str) -> str:
    """Derive the id from the account and idempotency key, so that resubmitting a form is harmless."""
    return uuid5(NAMESPACE_URL, build_update_id(account_id, key)).hex
