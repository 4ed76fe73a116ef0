"""Add a signature or a note to a PDF, as another program would."""

import asyncio
from io import BytesIO

from pyhanko.pdf_utils.generic import ArrayObject, DictionaryObject, NameObject, TextStringObject
from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
from pyhanko.sign.fields import MDPPerm, SigFieldSpec, SigSeedSubFilter, append_signature_field
from pyhanko.sign.signers import PdfSignatureMetadata, PdfSigner

from suyton.adapters.documents.signing import keys
from suyton.adapters.documents.signing.incremental_update import Revision
from suyton.adapters.documents.signing.number_fields import convert_to_pdf_rect
from suyton.adapters.documents.typst_rendering import FieldPosition
from suyton.ports.documents import SEAL, SIGNATURE
from tests.adapters.documents.signing.kit import SigningKit

Box = tuple[float, float, float, float]
FREE = FieldPosition(page=1, left=20, top=5, width=60, height=10)


def sign_with_other_software(
    desk: SigningKit,
    pdf: bytes,
    field: str,
    box: Box | None = None,
    subfilter: str = "adbe.pkcs7.detached",
    page: int = 1,
    certify: MDPPerm | None = None,
    digest: str = "sha256",
) -> bytes:
    """Sign as other software does: its own metadata and stamp, an older kind of signature."""
    writer = IncrementalPdfFileWriter(BytesIO(pdf))
    if field not in (SIGNATURE, SEAL):
        append_signature_field(writer, SigFieldSpec(field, page - 1, box))  # type: ignore[arg-type]
    metadata = PdfSignatureMetadata(
        field,
        subfilter=SigSeedSubFilter(f"/{subfilter}"),
        certify=certify is not None,
        docmdp_permissions=certify or MDPPerm.NO_CHANGES,
        md_algorithm=digest,
    )
    signer = PdfSigner(metadata, keys.load_pkcs12_key(desk.chairman.p12("x"), "x"))
    signed: bytes = asyncio.run(signer.async_sign_pdf(writer)).getvalue()
    return signed


def sign_in_added_field(desk: SigningKit, pdf: bytes, place: FieldPosition, field: str = "Signature1") -> bytes:
    """Sign in a field that the other software adds itself."""
    return sign_with_other_software(desk, pdf, field, convert_to_pdf_rect(Revision(pdf), place), page=place.page)


def with_a_note(pdf: bytes) -> bytes:
    """A note stuck on the first page, as a revision."""
    revision = Revision(pdf)
    page, _ = revision.find_page_for_modification(0)
    note = DictionaryObject(
        {
            NameObject("/Type"): NameObject("/Annot"),
            NameObject("/Subtype"): NameObject("/FreeText"),
            NameObject("/Rect"): ArrayObject(page.get_object()["/MediaBox"]),
            NameObject("/Contents"): TextStringObject("tặng thêm"),
            NameObject("/DA"): TextStringObject("/Helv 12 Tf"),
        }
    )
    revision.register_annotation(page, revision.add_object(note))
    return revision.serialize_pdf()
