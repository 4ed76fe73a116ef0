"""A rule that was renamed, and a province's file that overrides it."""

from tests.adapters.rules.own_awards import load_file

COMMUNE = "exemplary_commune"
OLD_NAME = "leads_provincial_movement"
NEW_NAME = "notable_in_provincial_movement"


def load_override(tmp_path, name, fact):
    return load_file(
        tmp_path,
        f"""
        overlay = {{ id = "x", province_id = "x" }}
        [award.{COMMUNE}.requirement.{name}]
        measure = "attested"
        any_of = ["{fact}"]
        citation = "Quy chế của tỉnh Điều 7"
        confirmed = false
        """,
    )
