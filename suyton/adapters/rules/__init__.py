"""Rule packs: the regulations as data with citations and dates, and their strict parser."""

from suyton.adapters.rules.rule_packs import RulePacks
from suyton.adapters.toml_reader import DataFileFault

__all__ = ["DataFileFault", "RulePacks"]
