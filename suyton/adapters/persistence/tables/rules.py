"""Append-only tables for provinces' own rules and for all rules that were ever in force."""

from datetime import datetime

from sqlalchemy.orm import Mapped, mapped_column

from suyton.adapters.persistence.tables.base import Base, Structured
from suyton.domain.rules.pack_display import Edition
from suyton.domain.rules.province_rules import OwnRules
from suyton.domain.rules.rulebook import Rulebook


class OwnRulesRow(Base):
    """One edition of a province's own rules. The newest is in force."""

    __tablename__ = "own_rules"

    province_id: Mapped[str] = mapped_column(primary_key=True)
    edition: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    """The edition's number."""
    content: Mapped[OwnRules] = mapped_column(Structured(OwnRules))


class RulebookRow(Base):
    __tablename__ = "rulebooks"

    edition: Mapped[str] = mapped_column(primary_key=True)
    """The edition's id."""
    sha256: Mapped[str] = mapped_column(primary_key=True)
    content: Mapped[Rulebook] = mapped_column(Structured(Rulebook))
    archived_at: Mapped[datetime] = mapped_column("kept_at", key="archived_at")


class CarriedRulesRow(Base):
    """The exact text of the rules that workflows carry. Temporal histories refer to it by hash."""

    __tablename__ = "carried_rules"

    sha256: Mapped[str] = mapped_column(primary_key=True)
    content: Mapped[str]


class RuleEditionRow(Base):
    __tablename__ = "rule_editions"

    id: Mapped[str] = mapped_column(primary_key=True)
    sha256: Mapped[str] = mapped_column(primary_key=True)
    content: Mapped[Edition] = mapped_column(Structured(Edition))
    archived_at: Mapped[datetime] = mapped_column("kept_at", key="archived_at")
