"""The awards of all rule packs."""

from tests.environments.province import load_rule_packs

ALL_AWARD_RULES = [award for pack in load_rule_packs().packs() for award in pack.awards]
