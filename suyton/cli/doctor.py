"""``suyton doctor``: run every check, and print each problem with what to do next."""

import traceback
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path

import click

from suyton.adapters.monitoring.logs import configure_logging
from suyton.adapters.operator_errors import describe_operator_error, is_database_damage
from suyton.cli.base import command, format_console_message, get_console_language, var_option
from suyton.cli.doctor_checks import Check, Diagnosis, ServiceChecks, Severity
from suyton.cli.terminal import clear_progress, make_printable, show_progress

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
        severities = set(report_checks(service.list_checks()))
    worst_severity = next(severity for severity in Severity if severity in severities)
    click.echo(format_console_message(f"console.doctor.summary.{worst_severity.name.lower()}"))
    return {Severity.DAMAGED: 1, Severity.UNCHECKED: 2}.get(worst_severity, 0)


def report_checks(checks: Mapping[str, Check]) -> Iterator[Severity]:
    """Print each check's diagnoses when it ends, and yield their severities.

    A cause that several checks share is printed only once.
    """
    first_title_by_cause: dict[str, str] = {}
    for name, check in checks.items():
        title = format_console_message(f"console.doctor.check.{name}")
        show_progress(f"{title} …")
        diagnoses = list[Diagnosis]()
        try:
            for diagnosis in check():
                diagnoses.append(diagnosis)
        except Exception as error:
            failure_diagnosis = _describe_failure(error)
            first_title = first_title_by_cause.setdefault(failure_diagnosis.message, title)
            same_cause_diagnosis = Diagnosis(
                Severity.UNCHECKED, format_console_message("console.doctor.same_cause", check=first_title)
            )
            diagnoses.append(failure_diagnosis if first_title == title else same_cause_diagnosis)

        clear_progress()
        for diagnosis in diagnoses or [Diagnosis(Severity.OK, "")]:
            for line in _format_diagnosis(title, diagnosis):
                click.echo(make_printable(line))
            yield diagnosis.severity


def _describe_failure(error: Exception) -> Diagnosis:
    severity = Severity.DAMAGED if is_database_damage(error) else Severity.UNCHECKED
    if cause := describe_operator_error(error, get_console_language()):
        return Diagnosis(severity, cause)
    message = format_console_message("console.doctor.defect", fault=type(error).__name__)
    return Diagnosis(severity, f"{message}\n{''.join(traceback.format_exception(error))}")


def _format_diagnosis(title: str, diagnosis: Diagnosis) -> Iterable[str]:
    first_line, *detail_lines = diagnosis.message.splitlines() or [""]
    detail_lines += diagnosis.details[:MAX_DETAILS]
    if len(diagnosis.details) > MAX_DETAILS:
        detail_lines.append(format_console_message("console.doctor.more", count=len(diagnosis.details) - MAX_DETAILS))
    return (
        f"{diagnosis.severity.value} {title}{': ' if first_line else ''}{first_line}",
        *(f"    {line}" for line in detail_lines),
    )
