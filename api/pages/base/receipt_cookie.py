"""The receipt of an act, which a cookie carries across the redirect to the next page."""

import re
from dataclasses import dataclass
from urllib.parse import quote, unquote

from api.web.templating import build_case_url
from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.domain.audit import Receipt
from suyton.domain.ballot.ballot import BallotReceipt
from suyton.domain.ballot.published_count import CAST_TAG
from suyton.domain.case_references import parse_chain
from suyton.services.queries.undo_options import find_undo_act

RECEIPT_COOKIE = "suyton_receipt"

RECEIPT_SECONDS = 60

AnyReceipt = Receipt | BallotReceipt


def get_receipt_chain(receipt: AnyReceipt) -> str:
    return receipt.chain if isinstance(receipt, Receipt) else f"ballot:{receipt.ballot_id}"


def build_receipt_case_url(receipt: AnyReceipt) -> str:
    return build_case_url(get_receipt_chain(receipt))


_RECEIPT_COOKIE_PATTERN = re.compile(r"([a-z_:]{1,60})\.(\d{1,9})\.([0-9a-f]{12})\.([a-z]+:[\w.%-]{1,300})", re.ASCII)


@dataclass(frozen=True)
class ReceiptView:
    """The receipt of the last act, as it comes back from its cookie."""

    tag: str
    sequence: int
    hash_prefix: str
    """The first 12 digits of the audit entry's hash."""
    chain: str

    def find_undo_act(self, queries: CaseQueries) -> str:
        return find_undo_act(queries, self.chain, self.tag)


def receipt_to_cookie(receipt: AnyReceipt) -> str:
    tag = receipt.tag if isinstance(receipt, Receipt) else CAST_TAG
    case_type, case_id = parse_chain(get_receipt_chain(receipt))
    return f"{tag}.{receipt.sequence}.{receipt.hash[:12]}.{case_type}:{quote(case_id, safe='')}"


def receipt_from_cookie(cookie: str) -> ReceiptView | None:
    match = _RECEIPT_COOKIE_PATTERN.fullmatch(cookie)
    if match is None:
        return None
    tag, sequence, seal, quoted_chain = match.groups()
    return ReceiptView(tag, int(sequence), seal, unquote(quoted_chain))
