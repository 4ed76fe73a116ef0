"""The part of the page context that serves forms: their saved drafts, their errors and their file fields."""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import cached_property
from uuid import uuid4

from starlette.datastructures import FormData

from api.pages.base.form_parsing import (
    VOTE_REVEALING_ACTS,
    FieldError,
    Form,
    FormError,
    RedisplayedForm,
    format_shown_field,
)
from api.pages.base.request_context import RequestContext
from api.web.templating import build_case_url
from suyton.adapters.persistence.accounts.form_drafts import DraftEdit, DraftRevision, FormDraft
from suyton.adapters.spreadsheets.sandboxed_reading import TABLE_ENDINGS
from suyton.domain.documents import is_importable_table_kind, list_usable_file_types
from suyton.domain.last_reading import Reading


@dataclass
class FormContext(RequestContext):
    draft_title: str = ""
    """The title under which this page's form drafts are listed; empty for the title of its case."""
    saved_at: datetime | None = None
    """The time of the draft that this request restored or saved."""
    keeps_sent_form: bool = False
    """Whether the submitted form stays a draft after its act succeeds, for use if the act is undone."""
    _restores_drafts: bool = False
    invalid_field_labels: dict[str, str] = field(default_factory=dict)
    """The label of each field whose error the page has shown, by the field's name."""
    shown_by_case_id: dict[str, Reading] = field(default_factory=dict)
    """What this page shows of the cases that its forms can approve."""

    @property
    def shown_fields(self) -> Sequence[str]:
        """The values that tell the service what was shown. A review passes on those of the page before it."""
        if self.redisplayed_form and self.redisplayed_form.review:
            return self.redisplayed_form.form.get_all_values("shown")
        return [format_shown_field(case_id, reading) for case_id, reading in self.shown_by_case_id.items()]

    @cached_property
    def form_draft_path(self) -> str:
        """The path under which this page's form drafts are saved, whichever URL led to the page.

        A page may override this property, and may set `draft_title`.
        """
        return build_case_url(self.case_chain) if self.case_chain else self.request.url.path

    @property
    def saved_form_drafts(self) -> tuple[FormDraft, ...]:
        return self.container.database.form_drafts.list_drafts(self.actor.account_id, self.now)

    @cached_property
    def _page_drafts(self) -> tuple[FormDraft, ...]:
        """This page's saved form drafts, cached so that a form's content and revision come from the same read."""
        return self.container.database.form_drafts.list_drafts(self.actor.account_id, self.now, self.form_draft_path)

    def is_autosaved(self, act: str) -> bool:
        """Return whether this page would restore a draft of the act's form."""
        return self._restores_drafts and act not in VOTE_REVEALING_ACTS

    def get_submitted_draft_edit(self, act: str) -> DraftEdit | None:
        return self.submitted_form.draft_edit if self.submitted_form.act_name == act else None

    def build_draft_edit(self, act: str) -> DraftEdit:
        """Build the loaded and next draft revisions of an autosaved form.

        A form that is shown again continues its submitted revisions. Otherwise a new browser tab's sequence starts.
        """
        if edit := self.get_submitted_draft_edit(act):
            return replace(edit, saving=replace(edit.saving, save_number=edit.saving.save_number + 1))
        loaded_revision = next((draft.revision for draft in self._page_drafts if draft.act == act), DraftRevision())
        return DraftEdit(loaded_revision, DraftRevision(uuid4().hex, 1))

    def build_refused_form(self, form: Form, error: FormError) -> RedisplayedForm:
        """Return the form to show again, with each error at its field."""
        errors = tuple(
            FieldError(self.format_form_error(field_error), field_error.field) for field_error in error.all_errors
        )
        return RedisplayedForm(
            errors[0].sentence, form, status=422, stored_files=tuple(form.stored), field_errors=errors
        )

    def restore_form_draft(self) -> RedisplayedForm | None:
        draft = next(iter(self._page_drafts), None)
        if draft is None:
            return None
        self.saved_at = draft.saved_at
        form = Form(FormData([("act", draft.act), *draft.typed]))
        return RedisplayedForm(message="", form=form, status=200, stored_files=draft.papers)

    def generate_idempotency_key(self) -> str:
        return uuid4().hex

    def get_accepted_extensions(self, paper_kind: str = "") -> str:
        if is_importable_table_kind(paper_kind):
            return TABLE_ENDINGS
        file_types = list_usable_file_types(paper_kind, self.container.settings.upload_kinds)
        jpeg_aliases = (".jpeg", ".jpe", ".jfif") if "jpg" in file_types else ()
        return ",".join((*(f".{file_type}" for file_type in file_types), *jpeg_aliases))
