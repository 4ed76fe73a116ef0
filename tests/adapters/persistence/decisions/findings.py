"""Read what the award check found about a nomination."""

from suyton.domain.audit import UNMET_CONDITIONS_FACT

PRAISE = "letter_of_praise"
FIGHTER = "provincial_emulation_fighter"
OTHER_NAME = "Vũ Văn Cường"


def read_unmet_conditions(people_office, case):
    return people_office.database.case_queries.list_chain_entries(case.chain)[-1].entry.facts.get(
        UNMET_CONDITIONS_FACT, ""
    )


def list_award_check_codes(people_office, case):
    """List the codes of what the award check finds about this case."""
    return [
        finding.code for finding in people_office.database.award_checks.map_findings([case], people_office.now)[case.id]
    ]
