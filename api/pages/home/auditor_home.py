"""The home page of an auditor."""

from starlette.responses import Response

from api.pages.base.context import PageContext
from api.pages.history.audit_question_answers import Topic, load_log_status
from api.pages.home.user_tasks import list_user_todos


def render_auditor_home(ctx: PageContext) -> Response:
    exception_links = [
        (url, icon, ctx.get_label("exception_question", exception_kind))
        for exception_kind, url, icon in AUDITOR_EXCEPTION_QUESTIONS
    ]
    history_links = [
        (f"/history?act={action}", icon, ctx.get_label("question", action)) for action, icon in AUDITOR_QUICK_SEARCHES
    ]
    ranking_link = f"/history?ask={Topic.MOST}", "medal", ctx.get_label("topic", Topic.MOST)
    question_links = [*exception_links, ranking_link, *history_links]
    return ctx.render_page(
        "home/auditor.html", todos=list_user_todos(ctx), question_links=question_links, log_status=load_log_status(ctx)
    )


AUDITOR_EXCEPTION_QUESTIONS = (
    ("all", "/exceptions", "alert"),
    ("undone", "/exceptions?kind=undone", "back"),
    ("late", "/exceptions?kind=late", "clock"),
)
AUDITOR_QUICK_SEARCHES = (
    ("signed", "pen"),
    ("returned", "back"),
    ("refused", "no"),
    ("waived", "clock"),
    ("cancelled", "alert"),
)
"""The searches that inspectors use most: a key of `history.TAGS_BY_ACTION` and an icon."""
