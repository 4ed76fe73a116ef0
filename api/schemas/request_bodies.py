"""What is sent to open a case, to vote and to sign. Every other act is its own body: see ``api/acts``."""

from dataclasses import fields
from typing import Annotated, Literal, Self

from pydantic import Field, SecretStr, model_validator

from api.acts.openings import ChangeWanted, DecisionWanted, DecisionWording, SittingWanted
from api.schemas.fields import (
    PAPER,
    Attachment,
    Day,
    Files,
    Id,
    Ids,
    Line,
    Moment,
    Name,
    Plain,
    Reason,
    RequestBody,
    Slug,
    Text,
    Year,
    example,
)
from suyton.domain.ballot.ballot import Choice
from suyton.domain.decision.decision import CorrectedDetails, DecisionKind
from suyton.domain.exemplar.exemplar import Sector
from suyton.domain.nomination.incidents import (
    CancellationGround,
)
from suyton.domain.nomination.nomination import Candidature
from suyton.domain.nomination.particulars import Honorific, Particulars
from suyton.domain.rules.terms import CommendationKind, Occupation, Station, SubjectKind, VoteBy
from suyton.domain.sitting.state import Guest


class Proposal(RequestBody):
    """Where nothing is said of the subject, the unit puts itself forward for its year's merit."""

    award_id: Annotated[Id, Field(description="One of `GET /awards`.")]
    unit_id: Annotated[
        str,
        Field(max_length=200, description="Left out: the unit that the caller speaks for."),
        Plain,
    ] = ""
    round_id: Annotated[
        str,
        Field(
            max_length=200, description="Left out: the bloc's round now, if the award needs one."
        ),
        Plain,
    ] = ""
    year: Annotated[
        int,
        Field(ge=0, le=9000, description="The emulation year. Left out: the round's, or this one."),
    ] = 0
    kind: Annotated[
        CommendationKind,
        Field(description="Left out: merit, or the only one that the award is for."),
    ] = CommendationKind.MERIT
    subject_kind: Annotated[
        SubjectKind,
        Field(description="Left out: a collective, or the only one that the award is for."),
    ] = SubjectKind.COLLECTIVE
    subject_id: Annotated[
        Slug,
        Field(description="Whose record it is. Left out: the one with the name, or a new one."),
    ] = ""
    subject_name: Annotated[
        Line, Field(description="The nominee's name, as printed. Left out: the unit itself.")
    ] = ""
    honorific: Annotated[
        Honorific | None, Field(description="Of a person, printed before the name.")
    ] = None
    post: Annotated[Line, Field(description="Of a person, printed after the name.")] = ""
    address: Annotated[
        Line, Field(description="Where they work or live. Left out: with the unit.")
    ] = ""
    nationality: Annotated[Line, Field(description="Of a person. Left out: Vietnamese.")] = ""
    is_posthumous: bool = False
    state_order: Annotated[
        Line, Field(description="Which order or medal of the State, with its class.")
    ] = ""
    occupation: Occupation | None = None
    """Of a person, for the yearly figures."""
    ground_id: Slug = ""
    achievement_id: Annotated[
        Slug, Field(description="An achievement that the unit has put forward before.")
    ] = ""
    achievement: Annotated[
        Line, Field(description="What is rewarded, by name, where it is one achievement.")
    ] = ""
    initiatives: Annotated[tuple[Slug, ...], Field(max_length=20)] = ()
    achieved_from: Day | None = None
    achieved_to: Day | None = None
    summary: Text = ""
    dossier: Files = ()

    model_config = example(
        award_id="provincial_emulation_flag",
        summary="Hoàn thành vượt các chỉ tiêu thi đua năm 2023.",
        dossier=[PAPER],
    )

    def candidature(self) -> Candidature:
        """Whom and what for, as the domain takes it."""
        given = self.model_dump(exclude={"summary", "dossier", "achievement"})
        particulars = Particulars(**{one.name: given.pop(one.name) for one in fields(Particulars)})
        return Candidature(**given, achievement_name=self.achievement, particulars=particulars)

    def unsaid(self) -> frozenset[str]:
        """The fields that are left out."""
        return frozenset(type(self).model_fields.keys() - self.model_fields_set)


WITH_PAPERS = {
    "requestBody": {
        "content": {
            "multipart/form-data": {
                "schema": {
                    "type": "object",
                    "required": ["award_id"],
                    "properties": {
                        name: {"type": "string"}
                        for name in Proposal.model_fields
                        if name != "dossier"
                    },
                    "additionalProperties": {"type": "string", "format": "binary"},
                }
            }
        }
    }
}
"""How a proposal is described that comes as a form: the same fields, and files by their kind of paper."""


class Invited(RequestBody):
    """Somebody without a vote."""

    name: Name
    position: Line = ""

    model_config = example(name="Nguyễn Văn Khách", position="Báo Bắc Kạn")


Guests = Annotated[tuple[Invited, ...], Field(max_length=200)]


NOMINATION = "2023.vhxh.ban-dan-toc.provincial_emulation_flag"


class Convening(RequestBody):
    council_id: Id
    meets_at: Moment
    nomination_ids: Ids
    body: Literal[Station.COUNCIL, Station.STANDING_COMMITTEE] = Station.COUNCIL
    """Whose sitting it is; each nomination's route says which of them reviews it."""
    guests: Guests = ()
    """Invited without a vote."""
    vote_by: VoteBy | None = None
    """One paper for the list, or item by item; left out: as the rule pack fixes it, else one paper."""

    model_config = example(
        council_id="hoi-dong-tdkt",
        meets_at="2024-01-15T08:00:00+07:00",
        nomination_ids=[NOMINATION],
    )

    def sitting(self) -> SittingWanted:
        """As the act takes it."""
        guests = tuple(Guest(one.name, one.position) for one in self.guests)
        return SittingWanted(
            self.council_id, self.meets_at, self.nomination_ids, self.body, guests, self.vote_by
        )


class DraftBody(RequestBody):
    award_id: Id
    title: Text
    nomination_ids: Ids
    signer_id: Id
    proposal: Text = ""
    effective_on: Day | None = None
    copies_to: tuple[Text, ...] = ()

    model_config = example(
        award_id="provincial_emulation_flag",
        title="Tặng Cờ thi đua của UBND tỉnh năm 2023",
        nomination_ids=[NOMINATION],
        signer_id="pho-chu-tich",
    )

    def decision(self) -> DecisionWanted:
        """As the act takes it."""
        terms = DecisionWording(self.proposal, self.effective_on, self.copies_to)
        return DecisionWanted(self.award_id, self.title, self.nomination_ids, self.signer_id, terms)


class PaperDecision(RequestBody):
    """A decision on paper, with its scan."""

    number: Line
    decided_on: Day
    scan: Attachment | None = None

    model_config = example(number="15/QĐ-UBND", decided_on="2024-01-02", scan=PAPER)


class NewAssignment(RequestBody):
    signer_id: Id
    valid_from: Moment
    valid_to: Moment | None = None
    paper: Annotated[
        PaperDecision | None,
        Field(description="What the Chairman has signed by hand, where his office enters it."),
    ] = None

    model_config = example(
        signer_id="pho-chu-tich",
        valid_from="2024-01-01T00:00:00+07:00",
        valid_to="2025-01-01T00:00:00+07:00",
    )


class NewCertificate(RequestBody):
    """``holder`` is an account's id, or ``seal:`` and a province's id for the seal of its office."""

    holder: Id
    certificate: Annotated[Text, Field(description="PEM (RFC 7468), without its key.")]

    model_config = example(
        holder="pho-chu-tich",
        certificate="-----BEGIN CERTIFICATE-----\nMIIB…\n-----END CERTIFICATE-----",
    )


class CorrectedText(RequestBody):
    """What is left out stays as it was printed."""

    post: Line = ""
    unit: Line = ""
    merit: Text = ""

    model_config = example(post="Trưởng phòng", unit="Sở Y tế", merit="Hoàn thành tốt nhiệm vụ")


class Correction(RequestBody):
    """``names`` are the names as they are to be printed, by nomination; ``corrections`` the rest."""

    title: Text
    names: dict[Id, Text] = Field(default_factory=dict)
    corrections: dict[Id, CorrectedText] = Field(default_factory=dict)
    reason: Reason
    signer_id: Id

    model_config = example(
        title="Sửa đổi tên đơn vị",
        names={NOMINATION: "Ban Dân tộc tỉnh"},
        reason="In sai tên đơn vị",
        signer_id="pho-chu-tich",
    )

    def change(self) -> ChangeWanted:
        """As the act takes it."""
        more = {
            one: CorrectedDetails(**said.model_dump()) for one, said in self.corrections.items()
        }
        return ChangeWanted(
            DecisionKind.CORRECT,
            self.title,
            self.signer_id,
            self.reason,
            [*dict.fromkeys([*self.names, *more])],
            self.names,
            corrections=more,
        )


class Cancellation(RequestBody):
    title: Text
    nomination_ids: Ids
    ground: CancellationGround
    reason: Reason
    signer_id: Id

    model_config = example(
        title="Hủy bỏ Cờ thi đua",
        nomination_ids=[NOMINATION],
        ground="false_declaration",
        reason="Kết luận thanh tra số 12",
        signer_id="pho-chu-tich",
    )

    def change(self) -> ChangeWanted:
        """As the act takes it."""
        return ChangeWanted(
            DecisionKind.CANCEL,
            self.title,
            self.signer_id,
            self.reason,
            self.nomination_ids,
            ground=self.ground,
        )


class OpenRoundBody(RequestBody):
    bloc_id: Id
    year: Year
    scores_due_at: Moment

    model_config = example(bloc_id="vhxh", year=2023, scores_due_at="2023-12-10T17:00:00+07:00")


class LaunchedYear(RequestBody):
    bloc_id: Id
    year: Year
    plan: Text
    """What the bloc sets itself; its units register under it and sign it as their covenant."""
    papers: Files = ()

    model_config = example(
        bloc_id="vhxh", year=2024, plan="Đẩy mạnh chuyển đổi số.", papers=[PAPER]
    )


class NewPerson(RequestBody):
    """``office`` is a role and where it counts, as an office of a listed person is written."""

    login: Line
    name: Name
    office: Line
    begins_on: Day
    ends_on: Day | None = None
    replaces: Annotated[
        Line, Field(description="Who held the office until then, by their account; theirs ends.")
    ] = ""

    model_config = example(
        login="nguyen.thi.lan",
        name="Nguyễn Thị Lan",
        office="unit_officer/ban-dan-toc",
        begins_on="2026-01-01",
    )


class NewProvince(RequestBody):
    """``keeper_name`` is what its first administrator, who asks for it, is called."""

    name: Name
    standing_body_name: Name
    council_name: Name
    keeper_name: Name

    model_config = example(
        name="Tỉnh Bắc Kạn",
        standing_body_name="Sở Nội vụ",
        council_name="Hội đồng Thi đua - Khen thưởng tỉnh Bắc Kạn",
        keeper_name="Đinh Quang Minh",
    )


class LaunchedMovement(RequestBody):
    """Its name is the achievement of those nominated for it."""

    name: Name
    begins_on: Day
    ends_on: Day
    plan: Text
    papers: Files = ()

    model_config = example(
        name="Chuyển đổi số 2026-2030",
        begins_on="2026-02-01",
        ends_on="2030-12-31",
        plan="Mọi thủ tục hành chính được làm trực tuyến.",
        papers=[PAPER],
    )


class NewExemplar(RequestBody):
    """``title`` names the way of working, not the award."""

    nomination_id: Name
    title: Name
    sector: Sector

    model_config = example(
        nomination_id="2023.vhxh.ban-dan-toc.provincial_emulation_flag",
        title="Nhận hồ sơ tại chợ phiên",
        sector="administration",
    )


class NewSubscription(RequestBody):
    """``name`` is what the other system is called."""

    name: Name
    address: Name
    types: Annotated[
        tuple[Line, ...], Field(max_length=200, description="Kinds of events; none: all of them.")
    ] = ()

    model_config = example(
        name="Phần mềm văn thư",
        address="https://vanthu.example.vn/suyton",
        types=["decision:nomination:awarded"],
    )


class Explained(RequestBody):
    """An act that takes nothing but a reason."""

    reason: Reason

    model_config = example(reason="Bản kê khai thiếu số quyết định.")


class Vote(RequestBody):
    """A ballot paper: one choice for each nomination on it. ``rest`` answers those left out."""

    choices: dict[Id, Choice]
    rest: Choice | None = None

    model_config = example(choices={"2023.vhxh.ban-dan-toc.provincial_emulation_flag": "yes"})


class Signature(RequestBody):
    """How it is signed: with the caller's key that this service reaches, opened by ``secret``; or
    elsewhere, and ``document`` is the signed file, handed in before."""

    secret: SecretStr | None = None
    document: Attachment | None = None

    model_config = example("document", "secret", document=PAPER)

    @model_validator(mode="after")
    def _one_way(self) -> Self:
        if (self.secret is None) == (self.document is None):
            raise ValueError("give either the secret that opens your key, or the signed document")
        return self


class Sealing(Signature):
    """How it is sealed, and whether the issued paper is put on the public list."""

    publish: bool = False

    model_config = example("document", "secret", document=PAPER, publish=True)
