"""One name stands for two achievements only where the dates show it."""

from datetime import date

import pytest

from suyton.domain.record.achievement_periods import AchievementPeriod
from suyton.domain.rules.award_rules import CommendationKind

MOVEMENT = CommendationKind.MOVEMENT
SUDDEN = CommendationKind.SUDDEN


@pytest.mark.parametrize(
    ("kind", "first_text", "second_text", "is_separate"),
    [
        (MOVEMENT, "2025 2025-01-01 2025-12-31", "2026 2026-01-01 2026-12-31", True),
        (MOVEMENT, "2025 2025-01-01 2025-06-30", "2025 2025-07-01 2025-12-31", True),
        (MOVEMENT, "2025 2025-01-01 2025-07-01", "2025 2025-07-01 2025-12-31", False),
        (MOVEMENT, "2025 2025-01-01 2025-12-31", "2026 2022-01-01 2026-12-31", False),
        (MOVEMENT, "2025 2022-01-01 2026-12-31", "2026 2026-01-01 2026-12-31", True),
        (MOVEMENT, "2025 2022-01-01 2026-12-31", "2026 2022-01-01 2026-12-31", False),
        (MOVEMENT, "2025", "2026 2026-01-01 2026-12-31", True),
        (MOVEMENT, "2025", "2024 2024-01-01 2024-12-31", False),
        (SUDDEN, "2025 2025-05-20 2025-05-20", "2026 2026-05-20 2026-05-20", True),
        (SUDDEN, "2025 2024-09-01 2025-05-31", "2026 2025-09-01 2026-05-31", True),
        (SUDDEN, "2025 2025-05-20 2025-05-20", "2025 2025-05-21 2025-05-21", False),
        (SUDDEN, "2025 2025-12-30 2025-12-30", "2026 2025-12-30 2026-01-02", False),
        (SUDDEN, "2025 2025-05-20 2025-05-20", "2026 2026-01-01 2026-12-31", False),
        (SUDDEN, "2025 2025-01-01 2025-12-31", "2026 2026-05-20 2026-05-20", True),
    ],
)
def test_periods_are_separate_only_if_their_dates_show_it(kind, first_text, second_text, is_separate):
    first, second = (
        AchievementPeriod(kind, int(year), *map(date.fromisoformat, days))
        for year, *days in (first_text.split(), second_text.split())
    )
    assert first.is_separate_from(second) is second.is_separate_from(first) is is_separate
