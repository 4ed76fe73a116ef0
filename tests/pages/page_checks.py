"""The pages and logins that tests visit, and what they check on every page."""

import re

from tests.factories.populated import MODEL
from tests.pages.page_reading import PageRead

FLAG = "/nominations/2023.vhxh.ban-dan-toc.provincial_emulation_flag"
IN_APPRAISAL = "/nominations/2023.vhxh.so-van-hoa.provincial_certificate_of_merit"
PAGES = {
    "-": (
        "/sign-in",
        "/verify",
        "/verify/ABCD-EFGH",
        "/published",
        "/exemplars",
        f"/exemplars/{MODEL}",
    ),
    "ban-dan-toc": (
        "/tasks",
        "/nominations/2024.vhxh.ban-dan-toc.provincial_emulation_flag",
        "/rounds/2024.vhxh/proposal?unit_id=ban-dan-toc&award_id=provincial_emulation_flag",
        "/rounds/2024.vhxh/proposal?unit_id=ban-dan-toc&award_id=provincial_certificate_of_merit",
        "/proposals?subject_kind=individual&subject_name=Lan&occasion=merit&year=2024",
        "/proposals?unit_id=ban-dan-toc&award_id=provincial_emulation_fighter&kind=merit&year=2024",
        "/proposals/list",
        "/what-if?award_id=provincial_emulation_flag&year=2024&judge=yes",
        "/prospects?year=2024",
        "/allowances?year=2024",
        "/notices",
        "/no-such-page",
    ),
    "so-y-te": ("/tasks", "/nominations/2023.vhxh.so-y-te.provincial_certificate_of_merit"),
    "truong-khoi": (
        "/tasks",
        "/rounds/2023.vhxh",
        "/rounds/2023.vhxh/scores",
        "/rounds/2023.vhxh/ballots",
        "/rounds/2023.vhxh/papers",
        "/rounds/2023.vhxh/history",
        "/ballots/2023.vhxh.b1",
        "/blocs",
        "/blocs/vhxh",
        "/links",
        "/receipts",
    ),
    "pho-khoi": ("/rounds/2024.vhxh", "/rounds/2024.vhxh/scores", "/rounds/2024.vhxh/scores?missing=1"),
    "van-phong": (
        "/rounds/2023.noi-chinh/scores",
        "/rounds/2023.noi-chinh/sheets/van-phong",
        "/rounds/2023.noi-chinh/score-table",
        "/rounds/2024.noi-chinh",
    ),
    "so-tai-chinh": (
        "/tasks",
        "/rounds/2025.kinh-te",
        f"/exemplars/{MODEL}/uptake",
        "/movements",
        "/movements/chuyen-doi-so-2026-2030",
    ),
    "so-cong-thuong": ("/ballots/2024.kinh-te.b1", "/ballots/2024.kinh-te.b1/turnout"),
    "so-noi-vu": (
        "/tasks",
        "/nominations",
        "/nominations?officer=unassigned",
        "/search?q=dan+toc",
        IN_APPRAISAL,
        f"{IN_APPRAISAL}/eligibility",
        f"{IN_APPRAISAL}/scores",
        f"{IN_APPRAISAL}/votes",
        f"{IN_APPRAISAL}/history",
        f"/many?act=pass_appraisal&nomination_id={IN_APPRAISAL.rpartition('/')[2]}",
        "/decisions",
        "/decisions/d-1/citations",
        "/decisions/new?award_id=provincial_certificate_of_merit",
        "/statistics",
        "/nominations?on=2024-12-24",
        "/statistics/tables/0602",
        "/units",
        "/honours",
        "/history-imports",
        "/exemplars/new",
        f"/exemplars/{MODEL}/edit",
        "/movements/chuyen-doi-so-2026-2030",
        "/statistics/timeliness?year=2023",
        "/recent",
        "/units/ban-dan-toc",
        "/subjects/ban-dan-toc",
        "/prospects?year=2024",
    ),
    "thu-ky": (
        "/sittings",
        "/sittings/new",
        "/sittings/s-1",
        "/sittings/s-2",
        "/sittings/s-3",
        "/sittings/s-2/paper-count",
        "/sittings/s-2/minutes",
        "/sittings/s-1/people",
        "/sittings/s-1/wall",
        "/sittings/s-2/wall",
    ),
    "uy-vien-02": ("/tasks", "/ballots/s-1.b1"),
    "pho-chu-tich": ("/tasks", "/signing", "/signing/all", "/signing/ended", "/decisions/d-1"),
    "van-thu": ("/signing", "/signing/test", "/provinces/bac-kan/archive"),
    "chu-tich": ("/assignments",),
    "kiem-toan": (
        "/tasks",
        "/history",
        "/exceptions",
        "/history?q=ai+duyet+cho+ban+dan+toc",
        "/history?q=vi+sao+ban+dan+toc+duoc+khen+ngoi",
        "/history?q=ai+bi+hoi+dong+tu+choi+nam+nay",
        "/history?q=ai+khong+ky",
        "/history?ask=most",
        "/decisions/d-0",
        "/decisions/d-0/recipients",
        "/decisions/d-0/history",
        FLAG,
        f"{FLAG}/history",
        "/sittings/s-0/history",
        "/ballots/2023.vhxh.b1/count",
        "/rules",
        "/rules/2024-01/awards/provincial_emulation_flag",
        "/rules/diff?a=2024-01&b=2025-07",
        "/condition",
    ),
    "quan-tri": (
        "/tasks",
        "/people",
        "/people?only=waiting",
        "/people/van-thu",
        "/people/invitations",
        "/people/van-thu/leaving",
        "/lists/people",
        "/provinces/bac-kan/authorities",
        "/provinces/bac-kan",
        "/provinces/bac-kan/office",
        "/provinces/bac-kan/templates",
        "/provinces/bac-kan/numbers",
        "/provinces/bac-kan/signing",
        "/rules",
        "/rules/own",
        "/rules/own-award",
        "/rules/own/allowance",
        "/rules/own/council_ballot.quorum",
        "/rules/own/cut_off?award_id=provincial_emulation_flag",
        "/certificates",
        "/subscriptions",
        "/subscriptions/s-vanthu",
        "/account",
        "/account/keys/new",
        "/prove",
    ),
}
"""The pages to check, by the login that opens them; "-" is a visitor who has not signed in."""
VIOLATIONS = """only => axe
    .run({resultTypes: ['violations'], rules: {'label-content-name-mismatch': {enabled: true}}, ...only})
    .then(seen => seen.violations)"""
"""JavaScript that runs axe and returns the page's accessibility violations."""

LOGINS = (
    "ban-dan-toc",
    "truong-khoi",
    "pho-khoi",
    "so-cong-thuong",
    "so-noi-vu",
    "thu-ky",
    "uy-vien-02",
    "uy-vien-14",
    "chu-tich",
    "pho-chu-tich",
    "kiem-toan",
    "van-thu",
    "quan-tri",
    "y-kien-bao-hiem",
)
"""At least one login for each role."""
UNFILLED = re.compile(r"\{[a-z_]+\}")
"""A placeholder that was left in a text."""
CODE = re.compile(r"(?<![\w./-])(?!whpk_|whsec_)[a-z]+_[a-z_]+(?![\w./])")
"""A word of the program's own, where people should read one of theirs; a receiver's key is none."""
FOR_AUTHORS = "/drafts/fields"
"""What an author of templates writes there is code."""
WITHOUT_KEY = {"/language", "/sign-in", "/sign-out", "/verify"}
"""The forms that are no acts, and so need no idempotency key."""


def check_page_is_whole(page: PageRead, url: str) -> None:
    """Assert that a page has a title, one heading, unique ids, labelled fields, no raw codes, and guarded forms."""
    assert page.title.removesuffix("– Suy Tôn").strip(), f"{url} has no title"
    assert len(page.headings) == 1, f"{url} has headings {page.headings}"
    assert page.headings[0].strip(), f"{url} has an empty heading"
    doubled = {html_id for html_id in page.ids if page.ids.count(html_id) > 1}
    assert not doubled, f"{url} uses ids twice: {doubled}"
    assert not page.unlabelled, f"{url} has fields without a name: {page.unlabelled}"
    assert not UNFILLED.search(page.text), f"{url}: {UNFILLED.findall(page.text)}"
    assert url == FOR_AUTHORS or not CODE.search(page.text), f"{url}: {CODE.findall(page.text)}"
    for form in page.forms:
        if form.method == "post" and form.action not in WITHOUT_KEY:
            assert form.value("csrf"), f"{url}: {form.action} lacks its token"
            assert len(form.value("key")) == 32, f"{url}: {form.action} lacks its key"
