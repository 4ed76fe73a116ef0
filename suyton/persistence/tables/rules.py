"""What provinces set for themselves, and the archive of rules that ever held. No row is changed."""

from datetime import datetime

from sqlalchemy.orm import Mapped, mapped_column

from suyton.domain.rules.edition import Edition
from suyton.domain.rules.own import OwnRules
from suyton.domain.rules.rulebook import Rulebook
from suyton.persistence.tables.base import Base, Structured


class OwnRulesRow(Base):
    """One edition of all that a province has set for itself; the newest holds."""

    __tablename__ = "own_rules"

    province_id: Mapped[str] = mapped_column(primary_key=True)
    edition: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    content: Mapped[OwnRules] = mapped_column(Structured(OwnRules))


class RulebookRow(Base):
    __tablename__ = "rulebooks"

    edition: Mapped[str] = mapped_column(primary_key=True)
    sha256: Mapped[str] = mapped_column(primary_key=True)
    content: Mapped[Rulebook] = mapped_column(Structured(Rulebook))
    kept_at: Mapped[datetime]


class CarriedRulesRow(Base):
    """The part of a rulebook that workflows carry, to the letter: histories name it by its sum."""

    __tablename__ = "carried_rules"

    sha256: Mapped[str] = mapped_column(primary_key=True)
    content: Mapped[str]


class RuleEditionRow(Base):
    """A rule pack laid open for reading, provision by provision."""

    __tablename__ = "rule_editions"

    id: Mapped[str] = mapped_column(primary_key=True)
    sha256: Mapped[str] = mapped_column(primary_key=True)
    content: Mapped[Edition] = mapped_column(Structured(Edition))
    kept_at: Mapped[datetime]
