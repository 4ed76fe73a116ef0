"""The rules of 2024 and some of their awards, for the tests of prospects and suggestions."""

from suyton.adapters.rules import RulePacks
from suyton.domain.record.record import Honour

RULES = RulePacks.load().select_rulebook_for_year(2024)
FIGHTER = "provincial_emulation_fighter"
CERTIFICATE = "provincial_certificate_of_merit"
GRASSROOTS = "grassroots_emulation_fighter"
TWICE = (Honour(GRASSROOTS, 2022), Honour(GRASSROOTS, 2023))
