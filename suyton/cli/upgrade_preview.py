"""``suyton migrate --dry-run``: say which open cases, facts and own rules this version affects, and change nothing."""

import sqlite3
from collections import defaultdict
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from datetime import date
from pathlib import Path
from tempfile import TemporaryDirectory

from sqlalchemy import Engine

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.maintenance.backup import back_up_database, restore_to_temp_database
from suyton.adapters.persistence.maintenance.upgrade_queries import StoredRuleUse, read_stored_rule_use
from suyton.adapters.persistence.schema_revision import get_latest_migration_revision, read_schema_revision
from suyton.adapters.rules import RulePacks
from suyton.adapters.rules.archived_rulebooks import check_edition_unchanged
from suyton.cli.rules import list_rule_faults
from suyton.domain.rules.edition import extract_pack_name
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.rules.sharing import CaseRules
from suyton.domain.rules.upgrade_effects import (
    CaseEffect,
    compare_case_rules,
    map_counted_attestations,
    map_several_leading_places,
)
from suyton.process import CannotStart


def describe_upgrade(engine: Engine, overlay: str, today: date) -> Iterator[str]:
    """Yield the report's lines. Raise DataFileFault or CannotStart where migrating would."""
    packs = RulePacks.load(overlay=overlay)
    revision = read_schema_revision(engine)
    latest = get_latest_migration_revision()
    if not revision:
        yield "The database is empty, so nothing is affected."
        return
    yield f"Schema: revision {revision}; " + (
        f"it will be migrated to {latest}." if revision < latest else "no migration is due."
    )
    stored = read_stored_rule_use(engine)
    for rulebook in packs.packs():
        check_edition_unchanged(rulebook, stored.editions_in_use)
    by_province = {province_id: packs.apply_province_rules(own) for province_id, own in stored.own_rules.items()}
    sections = {
        "Open nominations": _describe_cases(stored, packs, by_province),
        "What `suyton verify` will report of open nominations": _describe_violations(engine, stored, revision < latest),
        "Rounds": _describe_rounds(stored) if revision < latest else (),
        "Facts on record": _describe_facts(stored, packs, by_province),
        "The province's own rules": _describe_own_rules(packs, by_province, today),
    }
    for title, lines in sections.items():
        found = list(lines)
        yield from (f"{title}:", *found) if found else (f"{title}: none is affected.",)
    yield "Nothing was changed. Run `suyton migrate` to upgrade."


def _describe_cases(stored: StoredRuleUse, packs: RulePacks, by_province: Mapping[str, RulePacks]) -> Iterator[str]:
    groups: defaultdict[tuple[str, str, str, CaseEffect], list[str]] = defaultdict(list)
    for case in stored.open_cases:
        new = _find_same_pack(by_province.get(case.province_id, packs), case.pack_id)
        old = stored.rulebooks.get((case.pack_id, case.pack_sha256))
        if old is not None and new is not None and old.pack_id != new.pack_id:
            effect = compare_case_rules(CaseRules(old, case.award_id, case.subject_kind), new)
            groups[case.award_id, old.pack_id, new.pack_id, effect].append(case.id)
    for (award_id, old_id, new_id, effect), ids in groups.items():
        if effect.changed:
            mark = "!" if effect.splits_sitting or effect.splits_decision else "·"
            yield f"{mark} {award_id}: {len(ids)} keep {old_id}. New ones get {new_id}, which differs in: {', '.join(effect.changed)}."
            yield f"    {_describe_whether_cases_can_share('sitting', effect.splits_sitting)} {_describe_whether_cases_can_share('decision', effect.splits_decision)}"
            yield from (f"    {one}" for one in ids)
    if equal := sum(len(ids) for (*_, effect), ids in groups.items() if not effect.changed):
        yield f"· {equal} keep an earlier edition with equal rules for their award, and can share a list with new ones."


def _describe_violations(engine: Engine, stored: StoredRuleUse, is_migration_due: bool) -> list[str]:
    """Run the checks of ``suyton verify``. They need this version's schema, so an older database is copied first."""
    if not (chains := {one.chain for one in stored.open_cases}):
        return []
    url = engine.url.render_as_string(hide_password=False)
    try:
        with _copy_and_migrate(url) if is_migration_due else Database.connect(url) as database:
            return [f"! {one}" for one in database.consistency.find_violations() if one.subject in chains]
    except (CannotStart, OSError, sqlite3.Error) as error:
        return [f"! Not checked, because no temporary copy could be made. Run `suyton verify` after migrating. {error}"]


@contextmanager
def _copy_and_migrate(url: str) -> Iterator[Database]:
    with TemporaryDirectory() as folder:
        back_up_database(url, file := Path(folder) / "copy")
        with restore_to_temp_database(file, url) as copy_url, Database.connect(copy_url) as copy:
            copy.migrate()
            yield copy


def _describe_rounds(stored: StoredRuleUse) -> Iterator[str]:
    for round_ in stored.rounds:
        if rulebook := stored.rulebooks.get((round_.pack_id, round_.pack_sha256)):
            for award_id, places in map_several_leading_places(round_, rulebook).items():
                yield (
                    f"! {round_.id}: the first {places} places lead the bloc for {award_id}. "
                    "Before 1.2.0 only the first did, so more nominations can be eligible."
                )
                cases = (one for one in stored.open_cases if (one.round_id, one.award_id) == (round_.id, award_id))
                yield from (f"    {one.id}" for one in cases)


def _describe_whether_cases_can_share(noun: str, differing_rule: str) -> str:
    if differing_rule:
        return f"They need a {noun} of their own, because the rule `{differing_rule}` differs."
    return f"Old and new ones can share a {noun}."


def _find_same_pack(packs: RulePacks, edition_id: str) -> Rulebook | None:
    return next((one for one in packs.packs() if extract_pack_name(one.pack_id) == extract_pack_name(edition_id)), None)


def _describe_facts(stored: StoredRuleUse, packs: RulePacks, by_province: Mapping[str, RulePacks]) -> Iterator[str]:
    """Yield a line for each attestation on record that the current rules no longer count, or count under a new name."""
    asked_before = map_counted_attestations(stored.rulebooks.values())
    counted = map_counted_attestations(one for some in (packs, *by_province.values()) for one in some.packs())
    for name, count in sorted(stored.attestations.items()):
        if name in asked_before and name not in counted:
            yield f"! {name}: {count} on record, which no rule for new cases asks for."
        elif counted.get(name, name) != name:
            yield f"· {name}: {count} on record, which count as `{counted[name]}` for new cases."


def _describe_own_rules(packs: RulePacks, by_province: Mapping[str, RulePacks], today: date) -> Iterator[str]:
    for old, new in dict.fromkeys(one for pack in packs.list_source_packs() for one in pack.renamed_overrides):
        yield f"· {old} in the overlay is now called {new}, and overrides it."
    faults = (f"! {line}" for some in (packs, *by_province.values()) for line in list_rule_faults(some, today))
    yield from dict.fromkeys(faults)
