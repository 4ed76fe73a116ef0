"""The demonstration as ``make run`` leaves it: 2023 is played, and tasks of 2024 wait for every role."""

from dataclasses import dataclass
from pathlib import Path

from fastapi import FastAPI

from suyton.adapters.persistence.database import Database
from suyton.demo.api_client import Site
from suyton.demo.console_output import DemoTour
from tests.environments.province import PASSWORD

DEMO_URLS = {"product": "http://suyton.test", "api": "http://suyton.test/api", "temporal": "http://t"}


@dataclass(frozen=True)
class Played:
    """A service on which the demonstration has been played, and the lines that it printed."""

    base_url: str
    database: Database
    lines: list[str]
    app: FastAPI
    untouched: Path
    """A copy of the service's folder, made before any test acted."""


def play_demonstration(base_url: str, lines: list[str]) -> bool:
    """Play the story as `make run` does; whether it came out as it should."""
    with Site(base_url, PASSWORD) as site:
        tour = DemoTour(site, DEMO_URLS, "en", echo=lines.append)
        went_well = tour.play_demo_stories()
        tour.print_demo_guide()
    return went_well
