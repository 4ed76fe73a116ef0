"""Give a province its reviewing bodies and their reviewers, through the API."""

from datetime import UTC, datetime

from suyton.domain.working_days import to_local_date


def format_today():
    return to_local_date(datetime.now(UTC)).isoformat()


async def administer(province, path, **body):
    await (await province.sign_in("quan-tri")).post_act_ok(path, body)


async def appoint_reviewer(province, login, body_id):
    await administer(province, f"/people/{login}/offices", office=f"draft_reviewer/{body_id}", begins_on=format_today())


async def list_bodies(province, *body_ids):
    await administer(province, "/provinces/bac-kan/reviewing-bodies", reviewer_body_ids=body_ids)
