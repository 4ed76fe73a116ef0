"""The names of the released module ``suyton.domain.rules.terms``, whose path leads here."""

from suyton.domain.rules.award_rules import *  # noqa: F403
from suyton.domain.rules.policies import *  # noqa: F403
