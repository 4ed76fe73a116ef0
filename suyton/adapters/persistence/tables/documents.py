"""Tables for uploads, references to files, and form drafts."""

from datetime import datetime

from sqlalchemy import BigInteger, Index
from sqlalchemy.orm import Mapped, mapped_column

from suyton.adapters.persistence.tables.base import Base, Structured
from suyton.domain.documents import DocumentReference

FormFieldValues = tuple[tuple[str, str], ...]
"""The submitted values, as (field name, value)."""


class UploadRow(Base):
    __tablename__ = "documents_handed_in"
    __table_args__ = (Index(None, "account_id", "at"),)

    sha256: Mapped[str] = mapped_column(primary_key=True)
    account_id: Mapped[str] = mapped_column(primary_key=True)
    name: Mapped[str]
    at: Mapped[datetime]
    size: Mapped[int] = mapped_column(BigInteger)
    """In bytes."""


class DocumentUseRow(Base):
    """A reference to a file from an audit chain, by an entry or by an entry's score sheet."""

    __tablename__ = "document_uses"

    sha256: Mapped[str] = mapped_column(primary_key=True)
    chain: Mapped[str] = mapped_column(primary_key=True)


class SpreadsheetMappingRow(Base):
    """A unit's or province's saved corrections to how one kind of spreadsheet is parsed."""

    __tablename__ = "list_mappings"

    kind: Mapped[str] = mapped_column(primary_key=True)
    owner_id: Mapped[str] = mapped_column(primary_key=True)
    columns: Mapped[dict[str, str]] = mapped_column(Structured(dict[str, str]))
    answers: Mapped[dict[str, dict[str, str]]] = mapped_column(Structured(dict[str, dict[str, str]]))


class FormDraftRow(Base):
    __tablename__ = "form_drafts"

    account_id: Mapped[str] = mapped_column(primary_key=True)
    page_url: Mapped[str] = mapped_column("place", primary_key=True, index=True, key="page_url")
    act: Mapped[str] = mapped_column(primary_key=True)
    title: Mapped[str]
    field_values: Mapped[FormFieldValues] = mapped_column("typed", Structured(FormFieldValues), key="field_values")
    papers: Mapped[tuple[DocumentReference, ...]] = mapped_column(Structured(tuple[DocumentReference, ...]))
    """The files that were uploaded with the form."""
    saved_at: Mapped[datetime] = mapped_column(index=True)
    tab_id: Mapped[str] = mapped_column(server_default="")
    save_number: Mapped[int] = mapped_column(server_default="0")
