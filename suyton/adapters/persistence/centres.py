"""A province's own settings and bodies. Each act and its audit entry are one transaction."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import datetime

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit_log import (
    NOBODY,
    append_entry,
    find_receipt_by_key,
    lock_chain,
)
from suyton.adapters.persistence.golden_book import next_golden_number
from suyton.adapters.persistence.mapping import from_row, to_row
from suyton.adapters.persistence.organisation_queries import read_provinces
from suyton.adapters.persistence.rulebooks import own_rules
from suyton.adapters.persistence.signing import Series, continue_from, next_number
from suyton.adapters.persistence.tables.bodies import (
    AccountRow,
    AppointmentRow,
    CouncilRow,
    HandoverRow,
    OwnPapersRow,
    ProvinceRow,
)
from suyton.adapters.persistence.tables.cases import DecisionNumberRow
from suyton.adapters.persistence.tables.rules import OwnRulesRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.audit import Receipt
from suyton.domain.calendar import HANOI
from suyton.domain.decision.decision import GOLDEN_BOOK
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import StaleRevision
from suyton.domain.rules.own import OwnRules
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.units.centre import (
    Centre,
    ContinueNumbers,
    DemandKeys,
    FoundProvince,
    Handover,
    OnCentre,
    SeatCouncil,
)
from suyton.domain.units.organisation import Province
from suyton.domain.units.own_papers import OwnPapers


class Centres(Queries):
    """Stores provinces' settings. Repeating an idempotency key returns the same receipt."""

    def heading(self, province_id: str) -> tuple[Province | None, OwnPapers | None]:
        """Read the province and its document settings, for the letterhead."""
        same_province = OwnPapersRow.province_id == ProvinceRow.id
        query = select(ProvinceRow, OwnPapersRow.said).outerjoin(OwnPapersRow, same_province)
        with self._transactions.read() as session:
            found = session.execute(query.where(ProvinceRow.id == province_id)).one_or_none()
            return (from_row(found[0], Province), found[1]) if found else (None, None)

    def list_uploaded_files(self) -> Mapping[str, DocumentReference]:
        """Return the files that provinces uploaded and that every host needs, by their slot."""
        every = self._list(select(OwnPapersRow.said).order_by(OwnPapersRow.province_id))
        return {place: file for settings in every for place, file in settings.files.items()}

    def next_numbers(
        self, province_id: str, year: int, symbols: Iterable[str]
    ) -> Mapping[str, int]:
        """Return for each series the number that would be given now."""
        with self._transactions.read() as session:
            every = {one: Series(province_id, year, one) for one in symbols}
            return {
                symbol: (next_golden_number if symbol == GOLDEN_BOOK else next_number)(session, one)
                for symbol, one in every.items()
            }

    def has_numbers(self, province_id: str) -> bool:
        """Return whether the province has begun any series of numbers."""
        begun = select(DecisionNumberRow.year).filter_by(province_id=province_id).limit(1)
        return self._find(begun) is not None

    def handovers(self, province_id: str = "") -> tuple[Handover, ...]:
        """List the handovers to the historical archive, latest first, optionally of one province."""
        taken = select(HandoverRow)
        if province_id:
            taken = taken.where(HandoverRow.province_id == province_id)
        return self._list_as(Handover, taken.order_by(HandoverRow.received_on.desc()))

    def handover_of(self, chain: str) -> Handover | None:
        """Find the handover by which the archive took a dossier, whoever made it, or None."""
        return next((one for one in self.handovers() if chain in one.dossiers), None)

    def do(
        self, case: Centre, request: OnCentre, key: str, at: datetime, rulebook: Rulebook
    ) -> Receipt:
        """Apply an act to a province's settings as given in ``case``. Raises as the request does."""
        request = request.with_content_sum()
        (tag,) = request.tags
        act = request.to_act(key, at)
        with self._transactions.write() as session:
            # Lock the account, so that concurrent requests cannot found a province twice.
            account = session.get_one(AccountRow, request.actor.account_id, with_for_update=True)
            head = lock_chain(session, case.chain)
            if receipt := find_receipt_by_key(session, case.chain, tag, act):
                return receipt
            if isinstance(request, FoundProvince) and not read_provinces(session):
                founder = request.founder(case, at)
                request, act = replace(request, actor=founder), replace(act, actor=founder)
                account.name = founder.name
                (held,) = founder.appointments
                session.add(to_row(held, AppointmentRow, account_id=account.id))
            # Read the settings again now that the chain is locked.
            own = session.get(OwnPapersRow, case.province.id)
            case = replace(case, papers=own.said if own else None)
            step = request.step(case, act, rulebook)
            request.check_revision(head.length)
            if isinstance(request, ContinueNumbers):
                year = at.astimezone(HANOI).year
                series = Series(case.province.id, year, request.symbol)
                continue_from(session, series, request.number or 1)
            if step.state.papers is not None:
                session.merge(OwnPapersRow(province_id=case.province.id, said=step.state.papers))
            if isinstance(request, FoundProvince | SeatCouncil | DemandKeys):
                province, council = step.state.province, step.state.council
                session.merge(to_row(province, ProvinceRow))
                session.merge(to_row(council, CouncilRow))
            if taken := step.state.handover:
                session.add(to_row(taken, HandoverRow, province_id=case.province.id, key=key))
            if step.state.rules != case.rules:
                _store_own_rules(session, case.province.id, case.rules, step.state.rules)
            return append_entry(session, head, step.entry, NOBODY)


def _store_own_rules(session: Session, province_id: str, before: OwnRules, after: OwnRules) -> None:
    """Store a province's own rules as the next edition.

    Raises StaleRevision if somebody else has changed them meanwhile.
    """
    if own_rules(session, province_id) != before:
        raise StaleRevision(subject=f"province:{province_id}")
    session.add(OwnRulesRow(province_id=province_id, edition=after.edition, content=after))
    session.flush()  # the audit entry's state hash is read back from the database
