"""Corrections to lists add up for their owner, and for nobody else."""


def test_later_corrections_replace_only_those_for_the_same_text(database):
    saved = database.list_mappings
    saved.add("proposals", "a", {"x#1": "post", "y#1": "-"}, {"occupation": {"Đầu bếp": "worker"}})
    saved.add("proposals", "a", {"x#1": "address"}, {"occupation": {"Chủ": "entrepreneur"}})
    assert saved.find("proposals", "a") == (
        {"x#1": "address", "y#1": "-"},
        {"occupation": {"Đầu bếp": "worker", "Chủ": "entrepreneur"}},
    )
    assert saved.find("proposals", "b") == saved.find("units", "a") == ({}, {})
