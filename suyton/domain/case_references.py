"""The name of a case across all types: ``type:id``, such as ``round:2023.vhxh``.

The code calls it a *chain*, because it names the case's chain in the audit log. It is also the id of the case's workflow.
"""

import re
from typing import NamedTuple


class CaseRef(NamedTuple):
    type: str
    """A key of `CASE_TYPES`, such as ``round``."""
    id: str


def parse_chain(chain: str) -> CaseRef:
    """Split a chain into its case's type and id. The id may contain colons, and is empty if the chain has none."""
    case_type, _, case_id = chain.partition(":")
    return CaseRef(case_type, case_id)


def get_ballot_owner_chain(chain: str) -> str:
    """Return the chain of a ballot's round or sitting; return any other chain unchanged."""
    case_type, case_id = parse_chain(chain)
    if case_type != "ballot":
        return chain
    owner_id = case_id.rpartition(".")[0]
    begins_with_year = re.fullmatch(r"[12][0-9]{3}", owner_id.partition(".")[0])
    return f"round:{owner_id}" if begins_with_year else f"sitting:{owner_id}"
