"""Lists the refusals that only a page can raise, and says why the API can do without each.

A rule belongs in the domain or in a service, where it holds for the pages and the API alike.
"""

import ast
from pathlib import PurePath

import pytest

from tests.architecture.refusals import list_refusals
from tests.architecture.source import PRODUCT, list_sources

pytestmark = pytest.mark.slow  # parsing the whole source takes seconds

REFUSALS_BY_REASON = {
    "The form cannot be parsed, and the API's schema refuses the same.": [
        "basis_undated",
        "choice_unknown",
        "choice_unreadable",
        "criterion_unreadable",
        "day_unreadable",
        "fact_count_unreadable",
        "fact_incomplete",
        "fact_unreadable",
        "fact_value_unreadable",
        "figure_unreadable",
        "file_missing",
        "missing act_parsing",
        "missing act_submission agency_id",
        "missing blocs name",
        "missing exemplars",
        "missing signing_certificates holder",
        "missing form_parsing",
        "missing subject_records earlier_id",
        "missing subject_records unit_id",
        "missing signing_assignments signer",
        "money_unreadable",
        "nothing_ticked",
        "number_unreadable",
        "paper_unreadable",
        "points_unreadable",
        "score_unreadable",
        "secret_missing",
        "text_too_long",
        "text_unprintable",
        "time_unreadable",
        "year_unreadable",
    ],
    "The API gets the same refusal from the domain or a service. The page shows it at its field, or sooner.": [
        "cell_decimals",
        "cell_range",
        "code_twice",
        "fact_refused",
        "list_faulty",
        "missing bulk_acts remark",
        "missing proposal_validation subject_name",
        "missing proposals achievement",
        "missing units decision_number",
        "missing units name",
        "missing signing_assignments number",
        "missing units reason",
        "namesake_unanswered",
        "of_criterion",
        "paper_missing",
        "password_wrong",
        "sitting_in_past",
        "sitting_not_past",
        "tick_or_remark_missing",
        "unanswered",
        "unit_reason_missing",
    ],
    "The case changed after it was read. A program asks for this check with `expected_revision`.": [
        "case_moved",
        "scores_moved",
    ],
    "The API takes a proposal without a standard, and the appraisal then finds one.": [
        "missing proposal_requirements ground_id",
    ],
    "It concerns how a form works: its token, hidden fields, buttons, blank cells or saved draft.": [
        "DraftOutdated",
        "FormErrors",
        "draft_too_long",
        "key_missing",
        "missing citation_editing chosen",
        "missing corrections_and_cancellations",
        "no_points_typed",
        "not_from_here",
        "paper_unread",
        "password_differs",
        "reason_without_points",
        "table_unread",
        "token_failed",
        "words_outdated",
    ],
    "Only the pages have this: bookmarks, passkeys, e-mail settings, bulk acts, and reading a score table's file.": [
        "address_unreadable",
        "key_refused",
        "link_too_long",
        "link_unnamed",
        "links_full",
        "missing passkeys name",
        "no_case_ticked",
        "table_unreadable",
        "too_many_ticked",
    ],
    "The API warns instead, since no award or paper is wrong without these.": [
        "missing proposal_validation occupation",
        "missing proposal_validation summary",
    ],
}
"""`missing` stands for many checks, so it is listed with its module and, if that is a literal, its field."""


def test_every_refusal_that_only_a_page_can_raise_is_listed_with_its_reason():
    listed_refusals = [refusal for refusals in REFUSALS_BY_REASON.values() for refusal in refusals]
    page_refusals = find_form_errors() | find_domain_errors_of_pages_only()

    assert page_refusals - set(listed_refusals) == set(), "Move the check to a service, or list it with its reason."
    assert set(listed_refusals) - page_refusals == set(), "No page raises these any more. Remove them from the list."


def find_form_errors():
    refusals = set()
    for source in list_sources("api"):
        module = PurePath(source.path.removesuffix("/pages.py")).stem
        for node in source.walk():
            for code, field in list_codes_and_fields(node):
                refusals.add(f"missing {module} {field}".strip() if code == "missing" else code)
    return refusals


def list_codes_and_fields(node):
    """List the form errors that this node can raise. A subclass of `FormError` is listed by its name."""
    if isinstance(node, ast.ClassDef) and "FormError" in map(ast.unparse, node.bases):
        return [(node.name, "")]
    if not isinstance(node, ast.Call):
        return []

    function, *arguments = node.args if ast.unparse(node.func) == "partial" else [node.func, *node.args]
    name = ast.unparse(function).rpartition(".")[2]
    if name == "require_text":
        return [("missing", read_field(arguments))]
    if name == "FormError":
        code, *other_arguments = arguments
        codes = [code.body, code.orelse] if isinstance(code, ast.IfExp) else [code]
        return [(ast.literal_eval(code), read_field(other_arguments)) for code in codes]
    return []


def read_field(arguments):
    return arguments[0].value if arguments and isinstance(arguments[0], ast.Constant) else ""


def find_domain_errors_of_pages_only():
    codes_in_pages = set()
    codes_elsewhere = set()
    for source in list_sources(*PRODUCT):
        is_page = source.path.startswith("api/pages/") or source.path.endswith("pages.py")
        codes = codes_in_pages if is_page else codes_elsewhere
        codes.update(error.code for _, error in list_refusals(source))
    return codes_in_pages - codes_elsewhere
