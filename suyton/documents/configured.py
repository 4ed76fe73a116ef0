"""The document store that the settings name, and what stands before it."""

from suyton.documents.store import FolderStore
from suyton.documents.uploads.taking import Uploads
from suyton.documents.uploads.virus_scan import ClamdScanner
from suyton.domain.documents import UploadRule
from suyton.ports import DocumentStore
from suyton.settings import Settings, SettingsFault, StoreSettings


def store_of(settings: StoreSettings) -> DocumentStore:
    """The bucket SUYTON_STORE_URL or the folder SUYTON_STORE_DIR; raises SettingsFault for neither."""
    if settings.store_url:
        from suyton.documents.s3_store import S3Store  # its library is large

        return S3Store(
            settings.store_url,
            settings.upload_limit_mb,
            endpoint=settings.s3_endpoint_url,
            region=settings.s3_region,
        )
    if settings.store_dir is None:
        raise SettingsFault("SUYTON_STORE_DIR is missing: where documents are kept.")
    return FolderStore(settings.store_dir, settings.upload_limit_mb)


def uploads_of(settings: Settings, store: DocumentStore) -> Uploads:
    """What people hand in, by the province's rule for it, seen by its virus scanner if it has one."""
    rule = UploadRule(
        settings.upload_kinds, settings.upload_name_letters, settings.upload_unused_mb
    )
    scanner = ClamdScanner(settings.clamav_address) if settings.clamav_address else None
    return Uploads(store, rule, scanner)
