"""A decision keeps the words that it printed, until a correction quotes and replaces them."""

from dataclasses import replace

from suyton.domain.audit import Entry
from suyton.domain.ballot.ballot import Candidate
from suyton.domain.decision.changes_since_reading import hash_decision_content
from suyton.domain.decision.corrections import apply_corrected_details, correct_recipient
from suyton.domain.decision.drafting import build_recipients
from suyton.domain.decision.grant_references import check_change_matches_grant, sync_change_with_grant
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import CorrectedDetails, Recipient
from suyton.domain.decision.unusual_facts import list_earlier_acts
from suyton.domain.nomination.nominee_details import Particulars
from suyton.domain.nomination.printed_recipient_line import RecipientLine
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.sitting.procedure import TIE_BROKEN
from suyton.papers.certificate import build_certificate_pages
from suyton.papers.formatting import build_correction_fields
from tests.papers.earlier_states import LETTER_OF_A_UNIT, OF_A_PERSON
from tests.papers.samples import CORRECT, ISSUED, OFFICE_FILE, ON, RULES, SIGNED_AT

OF_VERSION_1_5 = Recipient(
    nomination_id="n-1",
    unit_id="so-y-te",
    unit_name="Sở Y tế",
    name="Lê Thị Hạnh",
    subject_kind=SubjectKind.INDIVIDUAL,
    particulars=Particulars(post="Chuyên viên", address="Phòng Dược"),
)
OF_TODAY = replace(OF_VERSION_1_5, printed_line=RecipientLine("Lê Thị Hạnh", "Chuyên viên, Phòng Dược, Sở Y tế"))


def correct(recipient, **details):
    return correct_recipient(recipient, replace(recipient, corrected=CorrectedDetails(**details)))


def test_an_older_draft_keeps_its_line_without_the_department():
    assert OF_VERSION_1_5.with_updated_line().details == "Chuyên viên, Phòng Dược"


def test_an_older_correction_of_the_unit_leaves_the_workplace_that_it_did_not_quote():
    assert correct(OF_VERSION_1_5, unit="Phòng Dân số").details == "Chuyên viên, Phòng Dược"


def test_the_workplace_of_an_older_decision_can_be_corrected():
    assert correct(OF_VERSION_1_5, workplace="Phòng Dân số, Sở Y tế").details == "Chuyên viên, Phòng Dân số, Sở Y tế"


def test_unit_and_workplace_each_correct_their_own_part_of_the_line():
    assert correct(OF_TODAY, unit="Sở Nội vụ").details == "Chuyên viên, Phòng Dược, Sở Nội vụ"
    assert correct(OF_TODAY, workplace="Phòng Dân số").details == "Chuyên viên, Phòng Dân số, Sở Y tế"
    assert correct(OF_TODAY, erase=("workplace",)).details == "Chuyên viên, Sở Y tế"


def test_a_corrected_citation_leaves_the_stored_line():
    recipient = replace(OF_TODAY, printed_line=RecipientLine("Lê Thị Hạnh", "as it was signed"))
    assert correct(recipient, merit="Đã cứu người").details == "as it was signed"


def test_a_correction_does_not_quote_a_unit_that_was_never_printed():
    fields = build_correction_fields(replace(OF_VERSION_1_5, corrected=CorrectedDetails(unit="Sở Nội vụ")))
    assert fields["name"] == "Lê Thị Hạnh, Chuyên viên, Phòng Dược"
    assert fields["corrected"].endswith("Đơn vị đề nghị: Sở Nội vụ")  # the proposing unit


def test_the_hash_of_what_a_signer_has_read_covers_the_new_workplace():
    recipients = [replace(OF_TODAY, corrected=CorrectedDetails(workplace=name)) for name in ("Phòng A", "Phòng B")]
    hashes = {hash_decision_content(replace(CORRECT, recipients=(recipient,))) for recipient in recipients}
    assert len(hashes) == 2


def test_the_signer_is_warned_of_a_casting_vote_although_the_line_has_changed_since():
    case = replace(OF_A_PERSON, sitting_id="s-1")
    casting_vote = Entry(
        chain="sitting:s-1",
        key="k",
        tag=TIE_BROKEN,
        at=SIGNED_AT,
        account_id="chair",
        account_name="Chair",
        role="council_member",
        scope_id="hoi-dong",
        stage_from="tied",
        stage_to="concluded",
        facts={"chosen": "Sở Tư pháp; the line at the vote"},
    )

    def list_warnings(name_on_ballot):
        candidate = Candidate(case.id, case.unit_id, name_on_ballot, case.award_id)
        return [fact.kind for fact in list_earlier_acts(case, (), {"sitting:s-1": [casting_vote]}, [candidate])]

    assert list_warnings("the line at the vote") == ["casting_vote"]
    assert list_warnings("somebody who was not chosen") == []


def test_a_corrected_post_brings_in_no_unit_that_was_not_printed():
    director = replace(OF_TODAY, particulars=Particulars(post="Giám đốc Công ty Ba Bể")).with_updated_line()
    assert correct(director, post="Tổng Giám đốc").details == "Tổng Giám đốc"


def test_a_certificate_says_the_province_once():
    case = replace(LETTER_OF_A_UNIT, unit_name="Thanh tra tỉnh")
    grant = replace(ISSUED, recipients=build_recipients([case]))
    (page,) = build_certificate_pages(grant, OFFICE_FILE, RULES, ON)["recipients"]
    assert (page["name"], page["below_name"]) == ("Thanh tra tỉnh Bắc Kạn", "")


def test_a_second_correction_names_the_first_whose_words_it_quotes():
    def draft_correction(id_, **details):
        return replace(CORRECT, id=id_, recipients=(replace(OF_TODAY, corrected=CorrectedDetails(**details)),))

    grant = replace(ISSUED, recipients=(OF_TODAY,))
    first = replace(draft_correction("d-2", post="Dược sĩ"), stage=DecisionStage.ISSUED, number="26/QĐ-UBND")
    second = sync_change_with_grant(draft_correction("d-3", workplace="Phòng Dân số"), grant, [first], {})

    quoted_words = build_correction_fields(second.recipients[0])["name"]
    assert quoted_words == "Lê Thị Hạnh, Dược sĩ, Phòng Dược, Sở Y tế (đã được sửa đổi tại Quyết định số 26/QĐ-UBND)"


def test_a_correction_can_state_the_words_after_the_name_and_can_give_them_up():
    stated = correct(OF_TODAY, printed_details="Dược sĩ, Nhà thuốc An Bình")
    assert stated.details == "Dược sĩ, Nhà thuốc An Bình"
    assert correct(stated, erase=("printed_details",)).details == "Chuyên viên, Phòng Dược, Sở Y tế"
    assert correct(OF_VERSION_1_5, printed_details="-").details == ""


def test_the_hash_of_what_a_signer_has_read_covers_the_stated_words():
    recipients = [replace(OF_TODAY, corrected=CorrectedDetails(printed_details=words)) for words in ("Tổ A", "Tổ B")]
    hashes = {hash_decision_content(replace(CORRECT, recipients=(recipient,))) for recipient in recipients}
    assert len(hashes) == 2


def test_a_corrected_name_leaves_the_words_after_it():
    recipient = replace(OF_TODAY, printed_line=RecipientLine("Lê Thị Hạnh", "as it was signed"))
    corrected = apply_corrected_details(recipient, "Lê Thị Hành", CorrectedDetails())
    assert str(corrected.line) == "Lê Thị Hành, as it was signed"


def test_a_corrected_post_keeps_the_commune():
    teacher = replace(OF_TODAY, unit_name="UBND xã An", particulars=Particulars(address="Trường Mầm non Hoa Sen"))
    corrected = correct(teacher.with_updated_line(), post="Giáo viên")
    assert corrected.details == "Giáo viên, Trường Mầm non Hoa Sen, xã An"


def test_a_correction_that_an_earlier_release_drafted_keeps_its_line_and_can_be_signed():
    grant = replace(ISSUED, recipients=(OF_TODAY,))
    recipient = replace(OF_TODAY, corrected=CorrectedDetails(workplace="Chi cục Dân số"))
    draft = sync_change_with_grant(replace(CORRECT, recipients=(recipient,)), grant, [], {})
    old_line = RecipientLine("Lê Thị Hạnh", "Chuyên viên, Chi cục Dân số")
    draft = replace(draft, recipients=(replace(draft.recipients[0], corrected_line=old_line),))

    check_change_matches_grant(draft, grant, [], {})
    assert sync_change_with_grant(draft, grant, [], {}).recipients[0].corrected_line == old_line


def test_the_people_of_a_commune_can_be_corrected_to_its_committee():
    case = replace(LETTER_OF_A_UNIT, unit_name="UBND xã An", particulars=Particulars(name_prefix="Nhân dân và cán bộ"))
    (recipient,) = build_recipients([case])
    assert recipient.honoured_name == "Nhân dân và cán bộ xã An"
    assert str(apply_corrected_details(recipient, "UBND xã An", CorrectedDetails()).line) == "UBND xã An"
