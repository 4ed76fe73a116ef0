"""Rule packs: the regulations as data with citations and dates, and their strict parser."""

from suyton.data_file import DataFileFault
from suyton.rules.rule_packs import RulePacks

__all__ = ["DataFileFault", "RulePacks"]
