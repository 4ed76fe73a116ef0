"""Assembles a pack's provisions into the rulebook that a case carries."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any, TypeVar, cast

from suyton.adapters.rules.pack import AwardName, Pack
from suyton.adapters.rules.provision import Provision
from suyton.adapters.rules.tables import BALLOT_KEYS, CALENDAR_LIMITS, CORE_LIMITS
from suyton.adapters.rules.working_calendar import WorkingCalendar
from suyton.domain.authority import Role
from suyton.domain.rules.rulebook import AwardRule, BallotRule, CandidateRule, Rulebook
from suyton.domain.rules.terms import (
    BaseWage,
    Citation,
    Condition,
    CutOff,
    EqualScores,
    GeneralRule,
    GeneralRuleId,
    Ground,
    PaperForm,
    Prize,
    Recusal,
    Route,
    Silence,
    StandIns,
    SubjectKind,
    TieRule,
    UnitKind,
    Unproven,
    Unreturned,
    VotingForms,
    YearPlan,
)

TermT = TypeVar("TermT")


def rulebook_of(pack: Pack, calendar: WorkingCalendar, sha256: str) -> Rulebook:
    """Build the rulebook of a pack that :mod:`suyton.adapters.rules.checks` has validated."""
    limits = {name: replace(found.limit, is_calendar=name in CALENDAR_LIMITS) for name, found in _under(pack, "limit.")}
    policy = {name: str(found.value) for name, found in _under(pack, "policy.")}
    return Rulebook(
        pack_id=pack.edition,
        pack_sha256=sha256,
        chosen_because=pack.because,
        awards=tuple(_award_rule(pack, award) for award in pack.awards),
        **{name: limits.pop(name) for name in CORE_LIMITS},
        days_off=calendar.days_off,
        days_worked=calendar.days_worked,
        limits=limits,
        general=tuple(_general_rule(name, found) for name, found in _under(pack, "general.")),
        base_wages=tuple(sorted(_terms(pack, "money.", BaseWage), key=lambda w: w.valid_from)),
        prize_rounding=_rounding(pack),
        silence=Silence(policy.get("silence", Silence.ESCALATE)),
        escalation_role=Role(policy.get("escalation_role", Role.CHAIRMAN)),
        lateness_waived_by=Role(policy.get("lateness_waived_by", Role.CHAIRMAN)),
        fund=policy.get("fund", ""),
        unproven=Unproven(policy.get("unproven", Unproven.NOTE)),
        stand_ins=StandIns(policy.get("stand_ins", StandIns.REFUSED)),
        unreturned_opinions=Unreturned(policy.get("unreturned_opinions", Unreturned.AGAINST)),
        voting_form=VotingForms(policy.get("voting_form", VotingForms.CHOSEN)),
        equal_scores=EqualScores(policy.get("equal_scores", EqualScores.SHARED)),
        equal_scores_group=policy.get("equal_scores_group", ""),
        year_plan=YearPlan(policy.get("year_plan", YearPlan.FREE)),
    )


def provision_of(pack: Pack, award_id: str, key: str) -> Provision | None:
    """Return an award's provision, else the default for all awards, else None."""
    its_own = pack.provisions.get(f"award.{award_id}.{key}")
    return its_own or pack.provisions.get(f"default.{key}")


def _award_rule(pack: Pack, award: AwardName) -> AwardRule:
    def at(key: str) -> object:
        found = provision_of(pack, award.id, key)
        return found.value if found else None

    base = f"award.{award.id}."
    return AwardRule(
        id=award.id,
        name_vi=award.name_vi,
        name_en=award.name_en,
        category=award.category,
        citation=award.citation,
        subjects=cast(tuple[SubjectKind, ...], at("subjects")),
        candidates=cast(CandidateRule, at("candidates")),
        dossier=cast(tuple[str, ...], at("dossier")),
        decided_by=str(at("decided_by")),
        signed_for_by=cast(tuple[Role, ...], at("signed_for_by")),
        bloc_ballot=_ballot_rule(pack, award.id, "bloc_ballot"),
        council_ballot=_ballot_rule(pack, award.id, "council_ballot"),
        requirements=tuple(_terms(pack, f"{base}requirement.", Condition)),
        grounds=tuple(
            replace(ground, conditions=tuple(_terms(pack, f"{base}ground.{ground.id}.condition.", Condition)))
            for ground in _terms(pack, f"{base}ground.", Ground)
        ),
        routes=tuple(_terms(pack, f"{base}route.", Route)),
        prizes=tuple(_terms(pack, f"{base}prize.", Prize)),
        cut_off=cast(CutOff | None, at("cut_off")),
        decision_citation=pack.provisions[f"{base}decided_by"].citation,
        units=cast(tuple[UnitKind, ...], at("units") or ()),
        publication=cast(int | None, at("publication")),
        orders=tuple(order for key in ("orders", "medals") for order in cast(tuple[str, ...], at(key) or ())),
    )


def _general_rule(name: str, found: Provision) -> GeneralRule:
    if isinstance(found.value, GeneralRule):
        return found.value
    awards = found.value if isinstance(found.value, tuple) else ()
    return GeneralRule(GeneralRuleId(name), found.citation, awards)


def _rounding(pack: Pack) -> int:
    found = pack.provisions.get("money.rounding")
    return cast(int, found.value) if found else 1


def _ballot_rule(pack: Pack, award_id: str, body: str) -> BallotRule:
    found = {name: provision_of(pack, award_id, f"{body}.{name}") for name in BALLOT_KEYS}
    given = {name: provision for name, provision in found.items() if provision}
    values: dict[str, Any] = {name: provision.value for name, provision in given.items()}
    return BallotRule(
        threshold=values["threshold"],
        quorum=values["quorum"],
        secret=values["secret"],
        quota=values["quota"],
        citation=_join_citations([provision.citation for provision in given.values()]),
        tie=values.get("tie", TieRule.RANKING),
        form=values.get("form", PaperForm.EACH),
        choose_at_most=values.get("choose_at_most"),
        caps_yes=values.get("caps_yes", False),
        second_ballots=values.get("second_ballots", 0),
        secrecy_least=values.get("secrecy_least"),
        recusal=values.get("recusal", Recusal.NONE),
    )


def _join_citations(citations: list[Citation]) -> Citation:
    """Merge the citations of a rule's parts. The result is confirmed only if all are."""
    sources = dict.fromkeys(citation.source for citation in citations)
    return Citation("; ".join(sources), all(citation.confirmed for citation in citations))


def _terms(pack: Pack, prefix: str, term: type[TermT]) -> Iterator[TermT]:
    """Yield the provision values of one type under a path prefix, in file order."""
    for _, found in _under(pack, prefix):
        if isinstance(found.value, term):
            yield found.value


def _under(pack: Pack, prefix: str) -> Iterator[tuple[str, Provision]]:
    for path, found in pack.provisions.items():
        if path.startswith(prefix):
            yield path.removeprefix(prefix), found
