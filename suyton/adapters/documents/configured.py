"""Builds the document store and the upload service from the settings."""

from suyton.adapters.documents.store import FolderStore
from suyton.adapters.documents.uploads.intake import Uploads
from suyton.adapters.documents.uploads.virus_scan import ClamdScanner
from suyton.domain.documents import UploadRule
from suyton.ports import DocumentStore
from suyton.settings import Settings, SettingsFault, StoreSettings


def build_document_store(settings: StoreSettings) -> DocumentStore:
    """Build the store for the bucket SUYTON_STORE_URL, else the folder SUYTON_STORE_DIR.

    Raises SettingsFault if neither is set.
    """
    if settings.store_url:
        from suyton.adapters.documents.s3_store import S3Store  # Imported late: boto3 is large.

        return S3Store(
            settings.store_url,
            settings.upload_limit_mb,
            endpoint=settings.s3_endpoint_url,
            region=settings.s3_region,
        )
    if settings.store_dir is None:
        raise SettingsFault("SUYTON_STORE_DIR is missing: the folder for documents.")
    return FolderStore(settings.store_dir, settings.upload_limit_mb)


def build_uploads(settings: Settings, store: DocumentStore) -> Uploads:
    """Build the upload service, with a virus scanner if one is configured."""
    rule = UploadRule(
        settings.upload_kinds, settings.upload_name_letters, settings.upload_unused_mb
    )
    scanner = ClamdScanner(settings.clamav_address) if settings.clamav_address else None
    return Uploads(store, rule, scanner)
