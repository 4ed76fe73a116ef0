"""Derives the ids of bulk acts."""

from uuid import NAMESPACE_URL, uuid5

from workflows.base.ids import build_update_id


def derive_bulk_act_id(account_id: str, key: str) -> str:
    """Derive the id from the account and idempotency key, so that resubmitting a form is harmless."""
    return uuid5(NAMESPACE_URL, build_update_id(account_id, key)).hex
