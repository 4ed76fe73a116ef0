"""Sample rules of a province's own, and a function that stores them."""

from datetime import date

from suyton.adapters.persistence.accounts.directory import Account
from suyton.adapters.persistence.database import Database
from suyton.domain.rules.province_rules import OwnRules
from suyton.domain.units.organisation import Council, Province
from suyton.domain.units.province_procedure import ProvinceStage
from suyton.domain.units.province_rule_requests import OnOwnRules, SetDay, SetRule
from suyton.domain.units.province_settings import ProvinceSettings
from tests.adapters.persistence.decisions.bound_certificates import ADMINISTRATOR
from tests.adapters.persistence.samples import NOW
from tests.environments.province import load_rule_packs

PROVINCE = Province(
    id="bac-kan", name="Tỉnh Bắc Kạn", standing_body_id="so-noi-vu", standing_body_name="Sở Nội vụ", council_id="hd"
)
QUORUM = SetRule(ADMINISTRATOR, "council_ballot.quorum", ("3/4",), "Quyết định 12/2026/QĐ-UBND", is_checked=True)
EXTRA_HOLIDAY = SetDay(
    ADMINISTRATOR, date(2027, 6, 11), is_worked=False, occasion="Lễ", source="40/QĐ", is_checked=True
)


def set_by(database: Database, request: OnOwnRules, key: str, before: OwnRules | None = None) -> None:
    """Set rules as the service does. ``before`` is a stale state that a slower user saw."""
    account = Account(ADMINISTRATOR.account_id, "quan-tri", ADMINISTRATOR.name)
    database.accounts.save_account(account, None)
    own = database.rulebooks.get_province_rules(PROVINCE.id) if before is None else before
    council = Council(id="hd", name="Hội đồng", province_id=PROVINCE.id, founding_decision="", seats=())
    centre = ProvinceSettings(PROVINCE, council, ProvinceStage.STANDING, NOW, rules=own)
    database.province_settings.apply_request(centre, request, key, NOW, load_rule_packs().packs()[-1])
