"""An upgrade renders the province's templates before it changes anything."""

import io
from datetime import date
from functools import partial

import docx
import pytest
from sqlalchemy import inspect
from sqlalchemy.orm import Session

from suyton.__main__ import run
from suyton.adapters.documents.folder_store import FolderStore
from suyton.adapters.documents.letterheads import BUILT_IN_OFFICES_DIR
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.maintenance.schema_migration import migrate_schema
from suyton.adapters.persistence.schema_revision import is_schema_current
from suyton.adapters.persistence.tables.organisation import OwnPapersRow, ProvinceRow
from suyton.cli.serve import migrate_and_seed_database
from suyton.domain.documents import DocumentKind
from suyton.domain.units.document_settings import OwnPapers
from suyton.papers.sample_papers import list_sample_papers
from suyton.process import CannotStart
from suyton.wording import Wording
from tests.papers.samples import OFFICE_FILE, RULES

pytestmark = pytest.mark.slow

REVISION_OF_1_7 = "0062"


@pytest.fixture
def database(tmp_path):
    with Database.connect(f"sqlite:///{tmp_path}/suyton.db") as database:
        yield database


@pytest.fixture
def templates(tmp_path):
    folder = tmp_path / "templates"
    folder.mkdir()
    return folder


@pytest.fixture
def environ(database, templates, tmp_path):
    return {
        "SUYTON_DATABASE_URL": str(database.engine.url),
        "SUYTON_STORE_DIR": str(tmp_path / "documents"),
        "SUYTON_TEMPLATES_DIR": str(templates),
    }


def build_word_template(text: str) -> bytes:
    document = docx.Document()
    document.add_paragraph(text)
    document.save(file := io.BytesIO())
    return file.getvalue()


def store_uploaded_template(database: Database, store: FolderStore, text: str) -> None:
    """Give a database of 1.7.0 a province whose administrator has uploaded a template for decisions."""
    migrate_schema(database.engine, REVISION_OF_1_7)
    template = store.put(io.BytesIO(build_word_template(text)), "application/msword", "quyet-dinh.docx", "template")
    province = ProvinceRow(
        id="son-ha",
        name="Sơn Hà",
        standing_body_id="snv",
        standing_body_name="Sở Nội vụ",
        council_id="",
        merged_into="",
    )
    with Session(database.engine) as session, session.begin():
        session.add(province)
        session.add(OwnPapersRow(province_id="son-ha", settings=OwnPapers(templates={"decision": template})))


def test_every_kind_of_document_has_a_sample():
    samples = list_sample_papers(OFFICE_FILE, RULES, date(2026, 1, 5), partial(Wording.load().get_label, "vi"))
    assert {kind for kind, _ in samples} == set(DocumentKind)


@pytest.mark.parametrize(("language", "advice"), [("en", "Nothing was changed"), ("vi", "Chưa có gì thay đổi")])
def test_migrate_stops_with_the_file_and_the_missing_key(database, templates, environ, capsys, language, advice):
    (templates / "council_minutes.typ").write_text('#import "decree30.typ": *\n#facts.chair\n', "utf-8")

    assert run(["--lang", language, "migrate"], environ) == 1

    message = capsys.readouterr().err
    assert "council_minutes.typ" in message
    assert '"chair"' in message
    assert advice in message
    assert not inspect(database.engine).get_table_names()


def test_a_dry_run_reports_a_failing_template_too(database, templates, environ, capsys):
    database.migrate()
    (templates / "decision.typ").write_text('#import "decree30.typ": *\n#facts.gone\n', "utf-8")

    assert run(["migrate", "--dry-run"], environ) == 1
    assert '"gone"' in capsys.readouterr().err


@pytest.mark.parametrize("name", ["submission_letter.docx", "achievement_report.docx", "decision.docx"])
def test_migrate_stops_at_a_word_template_with_an_unknown_field(templates, environ, capsys, name):
    (templates / name).write_bytes(build_word_template("{{ gone }}"))

    assert run(["migrate"], environ) == 1

    message = capsys.readouterr().err
    assert name in message
    assert "(gone)" in message


def test_migrate_stops_at_an_invalid_office_file(templates, environ, capsys):
    office = (BUILT_IN_OFFICES_DIR / "bac-kan.toml").read_text("utf-8")
    (templates / "offices").mkdir()
    (templates / "offices" / "bac-kan.toml").write_text(office.replace("\nplace =", "\npalce ="), "utf-8")

    assert run(["migrate"], environ) == 1
    assert "bac-kan.toml" in capsys.readouterr().err


def test_migrate_goes_on_if_every_template_renders(database, templates, environ, tmp_path):
    (templates / "minutes.typ").write_text("// Everything comes from the built-in file.\n", "utf-8")
    (templates / "decision.docx").write_bytes(build_word_template("{{ title }}"))
    store_uploaded_template(database, FolderStore(tmp_path / "documents"), "{{ title }}")

    assert run(["migrate"], environ) == 0
    assert is_schema_current(database.engine)


def test_migrate_stops_at_an_uploaded_template(database, environ, tmp_path, capsys):
    store_uploaded_template(database, FolderStore(tmp_path / "documents"), "{{ gone }}")

    assert run(["migrate"], environ) == 1

    message = capsys.readouterr().err
    assert "quyet-dinh.docx" in message
    assert "(gone)" in message
    assert not is_schema_current(database.engine)


def test_the_embedded_service_stops_at_an_uploaded_template(database, tmp_path):
    store = FolderStore(tmp_path / "documents")
    store_uploaded_template(database, store, "{{ gone }}")

    with pytest.raises(CannotStart, match=r"\(gone\).*quyet-dinh\.docx"):
        migrate_and_seed_database(database, store)
    assert not is_schema_current(database.engine)


def test_an_uploaded_template_does_not_stop_an_upgraded_service_on_whose_page_it_is_replaced(
    database, environ, tmp_path
):
    store_uploaded_template(database, FolderStore(tmp_path / "documents"), "{{ gone }}")
    database.migrate()

    assert run(["migrate"], environ) == 0


def test_a_lost_upload_does_not_stop_the_upgrade(database, environ, tmp_path):
    store_uploaded_template(database, FolderStore(tmp_path / "documents"), "{{ gone }}")
    (file,) = (path for path in (tmp_path / "documents").rglob("*") if path.is_file())
    file.unlink()

    assert run(["migrate"], environ) == 0
