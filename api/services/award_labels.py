"""Puts the names of awards, grounds and a province's own standards into the translations."""

from collections.abc import Iterable, Iterator
from threading import Lock

from api.services.periodic_task import PeriodicTask
from suyton.adapters.persistence.database import Database
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.ports import Rulebooks
from suyton.wording import LANGUAGES, Language, Wording

_Names = dict[str, tuple[str, str]]
"""Vietnamese and English names by wording key."""

_refreshing = Lock()


def collect_award_labels(rulebooks: Iterable[Rulebook]) -> dict[Language, dict[str, str]]:
    """Collect the labels by language; a later rulebook's name replaces an earlier one's."""
    return _split_by_language(_collect_names(rulebooks))


def refresh_award_labels(wording: Wording, database: Database, rulebooks: Rulebooks) -> None:
    """Load the provinces' own award names into the translations. If two provinces disagree, keep the built-in name."""
    with _refreshing:  # or else an older reading could replace a newer one
        common = _collect_names(rulebooks.packs())
        own: _Names = {}
        for province in database.case_queries.list_provinces():
            for key, names in _collect_names(rulebooks.in_force(province.id).packs()).items():
                if names != common.get(key):
                    own[key] = names if own.get(key, names) == names else common.get(key, names)
        wording.update_terms(_split_by_language(common | own))


class AwardLabelRefresher(PeriodicTask):
    """Picks up the names that were entered through another API process."""

    name = "award_labels"
    pause_seconds = 5.0

    def __init__(self, wording: Wording, database: Database, rulebooks: Rulebooks) -> None:
        super().__init__()
        self._wording, self._database, self._rulebooks = wording, database, rulebooks
        self._has_read_archive = False

    async def run_once(self) -> None:
        await run_in_threadpool(refresh_award_labels, self._wording, self._database, self._rulebooks)
        if not self._has_read_archive:
            await run_in_threadpool(self._add_former_labels)
            self._has_read_archive = True

    def _add_former_labels(self) -> None:
        """Add labels for the awards and standards that exist only in the older rulebooks of stored cases."""
        archive = self._database.rulebooks
        loaded = {(one.pack_id, one.pack_sha256) for one in self._rulebooks.packs()}
        former = (archive.find_rulebook(*one) for one in sorted(archive.list_rulebooks_in_use() - loaded))
        names = _collect_names(filter(None, former))
        with _refreshing:
            missing = {key: one for key, one in names.items() if not self._wording.has_message("vi", key)}
            self._wording.update_terms(_split_by_language(missing))


def _collect_names(rulebooks: Iterable[Rulebook]) -> _Names:
    return dict(one for rulebook in rulebooks for award in rulebook.awards for one in _list_award_names(award))


def _list_award_names(award: AwardRule) -> Iterator[tuple[str, tuple[str, str]]]:
    yield f"award.{award.id}", (award.name_vi, award.name_en)
    if award.is_own:
        yield f"award_short.{award.id}", (award.name_vi, award.name_en)
    for ground in award.grounds:
        yield f"ground.{ground.id}", (ground.name_vi, ground.name_en)
    for one in (*award.requirements, *(one for ground in award.grounds for one in ground.conditions)):
        if one.name_vi and one.any_of:
            yield f"attestation.{one.any_of[0]}", (one.name_vi, one.name_en or one.name_vi)


def _split_by_language(names: _Names) -> dict[Language, dict[str, str]]:
    return {language: {key: both[nth] for key, both in names.items()} for nth, language in enumerate(LANGUAGES)}
