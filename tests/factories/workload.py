"""A province of any size, and the scripts that play its year. Benchmarks and fault tests share them."""

from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from pathlib import Path

from argon2 import PasswordHasher

from suyton.adapters.documents.letterheads import BUILT_IN_OFFICES_DIR
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.decisions.number_series import NumberSeries
from suyton.demo import province_loading, signer_setup
from suyton.demo.act_player import StoryPlayer, extract_case_id
from suyton.demo.api_client import SiteUser
from suyton.demo.province_file import read_province_file
from suyton.demo.stories import bloc_story, council_story
from suyton.demo.stories.council_story import COUNCIL, RECORDS_CLERK, SECRETARY, STANDING_OFFICER
from suyton.demo.story_file import CandidateScript, DecisionScript, RoundScript
from suyton.process import find_free_port
from tests.factories.blanks import FLAG, MERIT
from tests.factories.environment import STARTUP_SETTINGS


@dataclass(frozen=True)
class Workload:
    """The size of a load: blocs, units per bloc, and council members."""

    blocs: int
    units: int
    members: int

    @property
    def nominations(self) -> int:
        return self.blocs * self.units


PASSWORD = "bench"
PROVINCE = "bench"
YEAR = 2023
VOTING_TIME = timedelta(minutes=10)


def province_toml(shape: Workload) -> str:
    """Return a province of this size as TOML for ``suyton province load``."""
    units = [unit for bloc in range(shape.blocs) for unit in units_of(shape, bloc)]
    members = _seats(shape)
    parts = [
        f'initial_password = "{PASSWORD}"',
        f'[province]\nid = "{PROVINCE}"\nname = "Bench"',
        'standing_body_id = "so-noi-vu"\nstanding_body_name = "So Noi vu"',
        f'[council]\nid = "{COUNCIL}"\nname = "Council"\nfounding_decision = "1"',
        *(f'[[council.seat]]\naccount_id = "{login}"\npost = "member"' for login in members),
        *(f'[[unit]]\nid = "{unit}"\nname = "{unit}"' for unit in units),
    ]
    for bloc in range(shape.blocs):
        own = units_of(shape, bloc)
        parts.append(f'[[bloc]]\nid = "b{bloc}"\nname = "Bloc {bloc}"')
        parts.append(
            f'[[bloc_year]]\nbloc_id = "b{bloc}"\nyear = {YEAR}\nleader_unit_id = "{own[0]}"\n'
            f'deputy_unit_id = "{own[1]}"\nmember_unit_ids = {own}'
        )
        for unit in own:
            held = [("unit_officer", unit)] + [("bloc_leader", f"b{bloc}")] * (unit == own[0])
            parts.append(_account(unit, held))
    parts += [_account(login, [("council_member", COUNCIL)]) for login in members]
    parts.append(_account(STANDING_OFFICER, [("standing_officer", "so-noi-vu")]))
    parts.append(_account(SECRETARY, [("council_secretary", COUNCIL)]))
    parts.append(_account("chairman", [("chairman", PROVINCE)]))
    parts.append(_account(RECORDS_CLERK, [("records_clerk", PROVINCE)]))
    parts.append(_account("administrator", [("administrator", PROVINCE)]))
    return "\n".join(parts) + "\n"


def _seats(shape: Workload) -> tuple[str, ...]:
    return tuple(f"m{number:02}" for number in range(shape.members))


def _account(login: str, held: list[tuple[str, str]]) -> str:
    roles = ", ".join(f'{{ role = "{role}", scope = "{scope}", from = 2023-01-01 }}' for role, scope in held)
    return f'[[account]]\nlogin = "{login}"\nname = "{login}"\nappointments = [{roles}]'


def units_of(shape: Workload, bloc: int) -> list[str]:
    """List the ids of a bloc's units, which are also their officers' logins."""
    return [f"b{bloc}-u{unit}" for unit in range(shape.units)]


def script_of(shape: Workload, bloc: int) -> RoundScript:
    """Build a bloc's script, in which every nomination gets every vote.

    The first unit has the best score and stands for the flag.
    """
    units = units_of(shape, bloc)
    candidates = tuple(
        CandidateScript(
            unit_id=unit,
            award_id=MERIT if place else FLAG,
            self_score=Decimal(99 - place),
            checked_score=Decimal(98 - place),
            yes_vote_count=shape.units,
        )
        for place, unit in enumerate(units)
    )
    return RoundScript(f"b{bloc}", YEAR, units[0], candidates)


def sign_in_all(player: StoryPlayer, shape: Workload) -> None:
    """Sign everyone in before the measurement starts."""
    player.sign_in_users(unit for bloc in range(shape.blocs) for unit in units_of(shape, bloc))
    player.sign_in_users((SECRETARY, RECORDS_CLERK, "chairman", *_seats(shape)))


def play_blocs(player: StoryPlayer, shape: Workload, blocs: range) -> None:
    """Play these blocs from proposal to award, all at once."""
    scripts = [script_of(shape, bloc) for bloc in blocs]
    with ThreadPoolExecutor(len(scripts)) as threads:
        list(threads.map(lambda script: play_bloc(player, script), scripts))
    play_province(player, shape, scripts, f"bench-{blocs.start}")


def play_bloc(player: StoryPlayer, script: RoundScript) -> None:
    """Play a bloc's year from its opening until its nominations are ready for the council."""
    bloc_story.play_bloc_round(player, script, bloc_story.submit_check_and_adopt_scores)
    for nomination in bloc_story.list_nomination_ids(script):
        council_story.pass_appraisal(player, nomination)


def play_province(player: StoryPlayer, shape: Workload, scripts: list[RoundScript], run: str) -> None:
    """Play one sitting on all nominations, then one decision each for flags and certificates."""
    nominations = [case_id for script in scripts for case_id in bloc_story.list_nomination_ids(script)]
    council_story.play_unanimous_sitting(player, run, nominations, _seats(shape), VOTING_TIME)
    for award_id in (FLAG, MERIT):
        matching = [n for n in nominations if n.endswith(award_id)]
        decision = DecisionScript(award_id, "Bench", "chairman")
        drafted = council_story.draft_decision(player, f"{run}:{award_id}", decision, matching)
        council_story.sign_and_issue_decision(player, drafted, decision)


def settings(home: Path) -> dict[str, str]:
    """Return the environment variables of a service that stores all its state in ``home``."""
    return STARTUP_SETTINGS | {
        "SUYTON_DATABASE_URL": f"sqlite:///{home / 'suyton.db'}",
        "SUYTON_STORE_DIR": str(home / "documents"),
        "SUYTON_PROVINCE_OVERLAY": "bac-kan",
        "SUYTON_BALLOT_KEYS_DIR": str(home / "ballot-keys"),
        "SUYTON_SIGNING_KEYS_DIR": str(home / "signing-keys"),
        "SUYTON_TRUST_DIR": str(home / "trust"),
        "SUYTON_TEMPLATES_DIR": str(home / "templates"),
        "SUYTON_API_PORT": str(find_free_port()),
        "SUYTON_COOKIE_SECURE": "false",
        "SUYTON_LOG_LEVEL": "WARNING",
    }


def prepare(home: Path, shape: Workload, database_url: str, hasher: PasswordHasher | None = None) -> None:
    """Migrate the database, and load a province of this size with keys for all signers."""
    file = home / "province.toml"
    file.write_text(province_toml(shape), "utf-8")
    office = home / "templates" / "offices" / f"{PROVINCE}.toml"
    office.parent.mkdir(parents=True)
    ours = (BUILT_IN_OFFICES_DIR / "bac-kan.toml").read_text("utf-8")
    office.write_text(ours.replace('province_id = "bac-kan"', f'province_id = "{PROVINCE}"'), "utf-8")
    with Database.connect(database_url, hasher=hasher) as database:
        database.migrate()
        province_loading.load_province_file(database, path=file)
        database.province_settings.begin_series(NumberSeries(PROVINCE, 2023, "QĐ-UBND"))
        signer_setup.set_up_demo_signing_keys(
            read_province_file(file),
            database.accounts,
            database.certificates,
            keys=home / "signing-keys",
            trust=home / "trust",
        )


KINDS = ("submission_letter", "achievement_report", "achievement_confirmation")


def draft(officer: SiteUser, office: SiteUser, unit: str, signer: str) -> str:
    """Propose and appraise a unit's sudden achievement, and return its draft decision's id."""
    proposal = {
        "unit_id": unit,
        "award_id": MERIT,
        "kind": "sudden",
        "year": datetime.now(UTC).year,
        "achievement": f"Flood at {unit}",
        "ground_id": "collective_sudden",
        "dossier": [officer.upload_document(f"{kind}.txt", kind, kind) for kind in KINDS],
    }
    nomination = extract_case_id(officer.post_act("/nominations", f"{unit}:propose", proposal))
    office.fetch_json(f"/nominations/{nomination}/eligibility")
    office.post_act(f"/nominations/{nomination}/appraisal", f"{unit}:appraise", {"remark": "Bench"})
    draft_body = {"award_id": MERIT, "title": f"Bench {unit}", "nomination_ids": [nomination], "signer_id": signer}
    return extract_case_id(office.post_act("/decisions", f"{unit}:draft", draft_body))
