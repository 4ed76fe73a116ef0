"""Corrections to lists add up for their owner, and for nobody else."""


def test_later_corrections_replace_only_those_for_the_same_text(database):
    saved = database.list_mappings
    saved.save_import_corrections("proposals", "a", {"x#1": "post", "y#1": "-"}, {"occupation": {"Đầu bếp": "worker"}})
    saved.save_import_corrections("proposals", "a", {"x#1": "address"}, {"occupation": {"Chủ": "entrepreneur"}})
    assert saved.find_import_corrections("proposals", "a") == (
        {"x#1": "address", "y#1": "-"},
        {"occupation": {"Đầu bếp": "worker", "Chủ": "entrepreneur"}},  # cook
    )
    assert saved.find_import_corrections("proposals", "b") == saved.find_import_corrections("units", "a") == ({}, {})
