"""Tables for the records of persons, households and collectives, and claimed achievements."""

from datetime import datetime

from sqlalchemy import Index
from sqlalchemy.orm import Mapped, mapped_column, validates

from suyton.adapters.persistence.tables.base import Base, EnumText, Json
from suyton.domain.record.fact_acts import FactStanding
from suyton.domain.record.identity import build_plain_name_key
from suyton.domain.record.record import FactKind
from suyton.domain.rules.award_rules import SubjectKind


class SubjectRow(Base):
    """A subject with a record. A unit's row is added with its first fact, a person's with a nomination."""

    __tablename__ = "subjects"
    __table_args__ = tuple(
        Index(None, column) for column in ("unit_id", "plain_name_key", "staff_number", "earlier_id")
    )

    id: Mapped[str] = mapped_column(primary_key=True)
    kind: Mapped[SubjectKind] = mapped_column(EnumText(SubjectKind))
    name: Mapped[str]
    unit_id: Mapped[str]
    standing_body_id: Mapped[str]
    earlier_id: Mapped[str] = mapped_column(server_default="")
    """The id of the same person's earlier or duplicate record; empty if there is none."""
    workplace: Mapped[str] = mapped_column(server_default="")
    birth: Mapped[str] = mapped_column(server_default="")
    """The date of birth (``1985-03-08``) or its year; empty if unknown."""
    staff_number: Mapped[str] = mapped_column(server_default="")
    left_in: Mapped[int | None]
    """The year in which the person retired or left the unit."""
    plain_name_key: Mapped[str] = mapped_column(
        default=lambda context: build_plain_name_key(context.get_current_parameters()["name"]), server_default=""
    )
    """Derived from the name on every insert and rename, to find namesakes by index."""

    @validates("name")
    def _update_name_key(self, _column: str, name: str) -> str:
        self.plain_name_key = build_plain_name_key(name)
        return name


class FactRow(Base):
    __tablename__ = "facts"
    __table_args__ = (Index(None, "subject_id", "year"),)

    id: Mapped[str] = mapped_column(primary_key=True)
    subject_id: Mapped[str]
    """The id of the record."""
    kind: Mapped[FactKind] = mapped_column(EnumText(FactKind))
    year: Mapped[int]
    content: Mapped[Json]
    """The details, as JSON of the dataclass that belongs to ``kind``."""
    standing: Mapped[FactStanding] = mapped_column(EnumText(FactStanding))
    """The status, such as declared, confirmed or struck."""
    declared_by: Mapped[str]
    declared_at: Mapped[datetime]
    confirmed_by: Mapped[str]
    evidence: Mapped[str]
    """The hash of the file that proves the fact, or empty."""
    source: Mapped[str]


class TickRow(Base):
    """Ties a confirmed fact to the appraisal whose form confirmed it."""

    __tablename__ = "ticks"

    fact_id: Mapped[str] = mapped_column(primary_key=True)
    nomination_id: Mapped[str] = mapped_column(index=True)
    ticked_by: Mapped[str]
    lapses_to: Mapped[FactStanding] = mapped_column(EnumText(FactStanding))
    """The status that the fact gets when the appraisal's pass no longer stands."""
    is_lapsed: Mapped[bool]


class ClosedYearRow(Base):
    """A year for which a subject's record is complete."""

    __tablename__ = "closed_years"

    subject_id: Mapped[str] = mapped_column(primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    closed_by: Mapped[str]


class ClaimedAchievementRow(Base):
    """An achievement or initiative that a live case has reserved.

    The primary key allows one case per achievement. If several cases may share the achievement, its key is appended
    to ``kind``, and ``key`` contains the case's id instead.
    """

    __tablename__ = "uses"
    __table_args__ = (Index(None, "nomination_id"),)

    kind: Mapped[str] = mapped_column("what", primary_key=True, key="kind")
    """``achievement``, ``year``, ``initiative`` or ``award``."""
    key: Mapped[str] = mapped_column(primary_key=True)
    nomination_id: Mapped[str]
