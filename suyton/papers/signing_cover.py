"""The cover of a draft that is signed by hand: what the signing page would have told its signer."""

from collections.abc import Sequence
from datetime import datetime

from suyton.domain.decision.printed_drafts import build_cover_qr_url
from suyton.domain.decision.state import Decision
from suyton.papers.formatting import Content, build_verification_link_fields, format_official_time


def build_signing_cover(draft: Decision, warnings: Sequence[str], verification_url: str, at: datetime) -> Content:
    return {
        "title": draft.title,
        "signer": draft.signer_name,
        "printed": format_official_time(at),
        "warnings": list(warnings),
        "remarks": draft.review.remarks,
        **build_verification_link_fields(verification_url, build_cover_qr_url(verification_url)),
    }
