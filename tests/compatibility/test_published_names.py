"""Names in OpenAPI and in Temporal histories are only ever added. See ``docs/deploying-changes.md``."""

from dataclasses import is_dataclass

from tests.compatibility.published_names import TRAVELLING, list_current_names, read_snapshot


async def test_no_published_name_is_lost_and_each_new_one_is_in_the_snapshot():
    published = read_snapshot()
    for kind, current in (await list_current_names()).items():
        assert published[kind] - current == set(), f"clients or running cases depend on these {kind}"
        assert current - published[kind] == set(), "run `make names`"


def test_every_message_is_frozen():
    assert not [
        name for name, kind in TRAVELLING.items() if is_dataclass(kind) and not kind.__dataclass_params__.frozen
    ]
