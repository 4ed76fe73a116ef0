"""``suyton certificate``: bind signing certificates to their holders, as the administrator."""

import argparse
import asyncio
import sys
from collections.abc import Callable, Mapping
from datetime import UTC, datetime
from pathlib import Path

from suyton.adapters.documents.configured import build_document_store
from suyton.adapters.documents.laid_files import MirroredFiles
from suyton.adapters.documents.signing.binding import CertificateBinder, find_problem
from suyton.adapters.documents.signing.certificates import read_certificate
from suyton.adapters.documents.signing.trust import TrustFolder
from suyton.adapters.persistence.database import Database
from suyton.domain.authority import Actor
from suyton.domain.calendar import HANOI
from suyton.domain.decision.certificates import BoundCertificate, seal_holder_id
from suyton.domain.errors import DomainError, Unknown
from suyton.settings import DatabaseSettings, SettingsFault, StoreSettings, name_of
from suyton.wording import Wording


def certificate(asked: argparse.Namespace, environ: Mapping[str, str]) -> int:
    """Bind, unbind or list certificates, and return the exit status."""
    try:
        with Database.connect(DatabaseSettings.read(environ).database_url) as database:
            lines = _ACTIONS[asked.action](database, asked, environ)
    except SettingsFault as error:
        sys.stderr.write(f"{error}\n")
        return 2
    except DomainError as refusal:
        sys.stderr.write(f"{_say(refusal)}\n")
        return 2
    sys.stdout.write("".join(f"{line}\n" for line in lines))
    return 0


def _say(refusal: DomainError) -> str:
    return Wording.load().say("en", f"error.{refusal.code}", **refusal.facts)


def _open_trust(database: Database, environ: Mapping[str, str]) -> TrustFolder:
    """Open the store of trusted authorities. Raises SettingsFault if it is not configured."""
    settings, folder = StoreSettings.read(environ), environ.get(name_of("trust_dir"))
    uploaded = MirroredFiles(
        build_document_store(settings), database.centres.list_uploaded_files
    ).folder
    return TrustFolder(Path(folder) if folder else None, uploaded, database.revocations)


def _bind(database: Database, args: argparse.Namespace, environ: Mapping[str, str]) -> list[str]:
    found = read_certificate(args.file)
    now = datetime.now(UTC)
    actor = _person(database, args.by)
    holder = args.holder
    if holder == "seal":
        holder = seal_holder_id(args.province)
    elif not holder.startswith("seal:"):
        holder = _person(database, holder).account_id
    bound = BoundCertificate(holder, args.province, found, now)
    try:
        trust, unchecked = _open_trust(database, environ), ""
    except SettingsFault as error:
        trust, unchecked = TrustFolder(None), f"Its path was not validated. {error}"
    binder = CertificateBinder(trust, database.certificates, database.revocations)
    content = args.file.read_bytes()
    asyncio.run(binder.bind(bound, content, actor, f"command:{found.fingerprint}"))
    lines = [
        f"{found.subject}: signs for {holder}, until {found.valid_to.astimezone(HANOI):%Y-%m-%d}."
    ]
    if unchecked:
        lines.append(unchecked)
    elif problem := find_problem(content, trust):
        lines.append(f"It cannot sign yet. {_say(problem)}")
    return lines


def _unbind(database: Database, args: argparse.Namespace, _: Mapping[str, str]) -> list[str]:
    actor = _person(database, args.by)
    key = f"command:{args.fingerprint}:unbound"
    now = datetime.now(UTC)
    database.certificates.unbind(args.fingerprint, actor, key, now, args.reason)
    return [f"{args.fingerprint}: signs no more. What it has signed stays signed."]


def _list(database: Database, args: argparse.Namespace, _: Mapping[str, str]) -> list[str]:
    return [
        f"{'in use' if one.unbound_at is None else 'ended '}  {one.holder}  "
        f"{one.certificate.subject}  until {one.certificate.valid_to.astimezone(HANOI):%Y-%m-%d}  "
        f"{one.certificate.fingerprint}"
        for one in database.certificates.all_bound(args.province)
    ]


_ACTIONS: Mapping[str, Callable[[Database, argparse.Namespace, Mapping[str, str]], list[str]]] = {
    "bind": _bind,
    "unbind": _unbind,
    "list": _list,
}


def _person(database: Database, named: str) -> Actor:
    """Return the actor with this login or account id. Raises Unknown."""
    for account in database.accounts.accounts():
        if named in {account.login, account.id}:
            return database.accounts.actor(account.id)
    raise Unknown(noun="account", id=named)
