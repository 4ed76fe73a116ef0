"""The reference of rule keys lists exactly what the parser reads."""

import pytest

from suyton.adapters.rules import DataFileFault, RulePacks
from suyton.adapters.rules.rule_keys import ANY_NAME, RULE_FILE
from suyton.adapters.rules.rule_packs import BUILT_IN_RULES_DIR
from suyton.adapters.toml_reader import Section
from tests.adapters.rules.own_awards import allow, load_rules
from tests.factories.blanks import FLAG
from tests.provinces.province import FILES


@pytest.mark.parametrize(
    ("rule", "keys"),
    [
        ("cut_off = { month = 1, day = 31, next_year = true}", {"years_later", "citation"}),
        (
            allow('per = "bloc", number = 1, blocs = []'),
            {"share_of", "rounding", "unit_ids", "bloc_ids", "counted_from"},
        ),
        ('requirement.x = { measure = "rating", level = "good"}', {"any_of", "years", "held"}),
        ("quota = { value = 2}", {"bloc_ballot", "cut_off", "allowance", "retired"}),
    ],
)
def test_an_unknown_key_is_refused_with_every_key_that_is_valid_there(tmp_path, rule, keys):
    with pytest.raises(DataFileFault) as refusal:
        load_rules(tmp_path, FLAG, rule)
    assert keys <= set(refusal.value.allowed.split(", "))


def find_table(path):
    table = RULE_FILE
    for name in filter(None, path.split(".")):
        table = (table.all_keys.get(name.partition("[")[0]) or table.all_keys[ANY_NAME]).content
    return table


@pytest.mark.slow
def test_the_parser_asks_for_the_keys_of_the_reference_and_no_others(monkeypatch):
    requested_keys = {}

    def record(method):
        def ask(section, name, *arguments):
            if not section.file.startswith("calendar/"):
                table = find_table(section.path)
                requested_keys.setdefault(id(table), (table, set()))[1].add(name)
            return method(section, name, *arguments)

        return ask

    for method in ("has_key", "get_raw_value"):
        monkeypatch.setattr(Section, method, record(getattr(Section, method)))
    for file in (
        "son-ha",
        *(str(FILES / f"{name}.toml") for name in ("bac-ninh", "hung-yen", "ha-noi-honorary-citizen")),
    ):
        RulePacks.load(BUILT_IN_RULES_DIR, file)

    titled = {table.title: (set(table.all_keys), names) for table, names in requested_keys.values() if table.title}
    assert len(titled) >= 15
    for title, (listed, names) in titled.items():
        # The parser reads ballots and policies by the keys that are there, so it does not ask for the others.
        assert names <= listed if title in {"Ballot", "Policies", "Source"} else names == listed, title
