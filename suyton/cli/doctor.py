"""``suyton doctor``: run every check, and print each problem with what to do next."""

import traceback
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path

import click

from suyton.adapters.monitoring.logs import configure_logging
from suyton.adapters.operator_errors import describe_operator_error, is_database_damage
from suyton.cli.base import command, format_console_message, get_console_language, var_option
from suyton.cli.doctor_checks import Check, Finding, ServiceChecks, Verdict
from suyton.cli.terminal import make_printable

MAX_DETAILS = 10


@command
@click.option("--backups", type=Path, help="Also test-restore the newest backup in this folder.")
@var_option
@click.pass_obj
def doctor(environ: Mapping[str, str], backups: Path | None, home: Path) -> int:
    """Run every check, and name the next step for each problem. Changes nothing.

    Exits with 1 for damage, else with 2 if something could not be checked, else with 0.
    """
    configure_logging("ERROR")
    with ServiceChecks(environ, home, backups) as service:
        verdicts = set(report_checks(service.list_checks()))
    worst = next(one for one in Verdict if one in verdicts)
    click.echo(format_console_message(f"console.doctor.summary.{worst.name.lower()}"))
    return {Verdict.DAMAGED: 1, Verdict.UNCHECKED: 2}.get(worst, 0)


def report_checks(checks: Mapping[str, Check]) -> Iterator[Verdict]:
    """Print each check's findings as soon as it ends, and yield their verdicts. A common cause is printed once."""
    first_with_cause: dict[str, str] = {}
    for name, check in checks.items():
        title, findings = format_console_message(f"console.doctor.check.{name}"), list[Finding]()
        try:
            for finding in check():
                findings.append(finding)
        except Exception as error:
            failure = _describe_failure(error)
            first = first_with_cause.setdefault(failure.message, title)
            same_cause = Finding(Verdict.UNCHECKED, format_console_message("console.doctor.same_cause", check=first))
            findings.append(failure if first == title else same_cause)
        for finding in findings or [Finding(Verdict.OK, "")]:
            for line in _format_finding(title, finding):
                click.echo(make_printable(line))
            yield finding.verdict


def _describe_failure(error: Exception) -> Finding:
    verdict = Verdict.DAMAGED if is_database_damage(error) else Verdict.UNCHECKED
    if cause := describe_operator_error(error, get_console_language()):
        return Finding(verdict, cause)
    message = format_console_message("console.doctor.defect", fault=type(error).__name__)
    return Finding(verdict, f"{message}\n{''.join(traceback.format_exception(error))}")


def _format_finding(title: str, finding: Finding) -> Iterable[str]:
    first, *more = finding.message.splitlines() or [""]
    more += finding.details[:MAX_DETAILS]
    if len(finding.details) > MAX_DETAILS:
        more.append(format_console_message("console.doctor.more", count=len(finding.details) - MAX_DETAILS))
    return (f"{finding.verdict.value} {title}{': ' if first else ''}{first}", *(f"    {line}" for line in more))
