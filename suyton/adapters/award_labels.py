"""Puts the names of awards, grounds and a province's own standards into the translations."""

from collections.abc import Iterable, Iterator
from threading import Lock

from suyton.adapters.persistence.database import Database
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.ports import Rulebooks
from suyton.wording import LANGUAGES, Language, Wording

_Names = dict[str, tuple[str, str]]
"""Vietnamese and English names by wording key."""

_REFRESH_LOCK = Lock()


def collect_award_labels(rulebooks: Iterable[Rulebook]) -> dict[Language, dict[str, str]]:
    """Collect the labels by language; a later rulebook's name replaces an earlier one's."""
    return _split_by_language(_collect_names(rulebooks))


def refresh_award_labels(wording: Wording, database: Database, rulebooks: Rulebooks) -> None:
    """Load the provinces' own award names into the translations. If two provinces disagree, keep the built-in name."""
    with _REFRESH_LOCK:  # or else an older reading could replace a newer one
        built_in_names = _collect_names(rulebooks.packs())
        provincial_names: _Names = {}
        for province in database.case_queries.list_provinces():
            for key, names in _collect_names(rulebooks.in_force(province.id).packs()).items():
                if names == built_in_names.get(key):
                    continue
                provinces_agree = provincial_names.get(key, names) == names
                provincial_names[key] = names if provinces_agree else built_in_names.get(key, names)

        wording.update_terms(_split_by_language(built_in_names | provincial_names))


def add_former_award_labels(wording: Wording, database: Database, rulebooks: Rulebooks) -> None:
    """Add labels for the awards and standards that exist only in the older rulebooks of stored cases."""
    archive = database.rulebooks
    loaded_editions = {(rulebook.pack_id, rulebook.pack_sha256) for rulebook in rulebooks.packs()}
    former_editions = sorted(archive.list_rulebooks_in_use() - loaded_editions)
    former_rulebooks = (archive.find_rulebook(edition_id, rules_hash) for edition_id, rules_hash in former_editions)
    names = _collect_names(filter(None, former_rulebooks))
    with _REFRESH_LOCK:
        missing_names = {key: names[key] for key in names if not wording.has_message("vi", key)}
        wording.update_terms(_split_by_language(missing_names))


def _collect_names(rulebooks: Iterable[Rulebook]) -> _Names:
    names: _Names = {}
    for rulebook in rulebooks:
        for award in rulebook.awards:
            names.update(_list_award_names(award))
    return names


def _list_award_names(award: AwardRule) -> Iterator[tuple[str, tuple[str, str]]]:
    yield f"award.{award.id}", (award.name_vi, award.name_en)
    if award.is_own:
        yield f"award_short.{award.id}", (award.name_vi, award.name_en)

    requirements = list(award.requirements)
    for ground in award.grounds:
        requirements.extend(ground.conditions)
        yield f"ground.{ground.id}", (ground.name_vi, ground.name_en)

    for requirement in requirements:
        if requirement.name_vi and requirement.any_of:
            yield (
                f"attestation.{requirement.any_of[0]}",
                (requirement.name_vi, requirement.name_en or requirement.name_vi),
            )


def _split_by_language(names: _Names) -> dict[Language, dict[str, str]]:
    labels_by_language = {}
    for position, language in enumerate(LANGUAGES):
        labels_by_language[language] = {key: translations[position] for key, translations in names.items()}
    return labels_by_language
