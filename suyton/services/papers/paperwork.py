"""Builds the adapters that render, sign and check decisions, with the files and settings that provinces have stored."""

from suyton.adapters.documents.wiring import build_decision_pdf_adapters
from suyton.adapters.persistence.database import Database
from suyton.ports import DocumentStore, Paperwork
from suyton.settings import Settings


def build_paperwork(settings: Settings, database: Database, store: DocumentStore) -> Paperwork:
    return build_decision_pdf_adapters(
        settings,
        store,
        database.province_settings.find_province_and_settings,
        database.province_settings.list_uploaded_files,
        database.revocations,
    )
