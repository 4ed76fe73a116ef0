"""The blocs of the front page's tour. Each tour creates a new bloc, so it never uses another bloc's yearly round."""

from dataclasses import dataclass, replace
from itertools import chain

from suyton.adapters.persistence.accounts.directory import Account
from suyton.demo.province_file import Officer, ProvinceFile
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import UnitKind
from suyton.domain.units.organisation import Bloc, BlocYear, Unit

OFFICER_NAMES = ("Nguyễn Thị Thu Hằng", "Lê Văn Thắng", "Ma Thị Duyên", "Đinh Công Hậu")
"""The invented officers of a tour's units: the nominee, the peer who votes last, the deputy and the leader."""


@dataclass(frozen=True)
class TourBloc:
    number: int

    @property
    def id(self) -> str:
        return f"du-an-{self.number}"

    @property
    def names_by_unit_id(self) -> dict[str, str]:
        size = len(OFFICER_NAMES)
        numbers = range((self.number - 1) * size + 1, self.number * size + 1)
        return {f"ban-du-an-{number}": f"Ban Quản lý dự án số {number}" for number in numbers}

    def describe(self, province: ProvinceFile, year: int) -> ProvinceFile:
        """Return the province file with only this bloc and its units, and with their officers added."""
        province_id = province.province.id
        unit_ids = tuple(self.names_by_unit_id)
        appointments = chain.from_iterable(officer.appointments for officer in province.officers)
        model_appointment = next(appointment for appointment in appointments if appointment.role is Role.UNIT_OFFICER)
        officers = (
            Officer(Account(unit_id, unit_id, name), (replace(model_appointment, scope_id=unit_id),))
            for unit_id, name in zip(unit_ids, OFFICER_NAMES, strict=True)
        )
        units = tuple(
            Unit(id=unit_id, name=name, province_id=province_id, kind=UnitKind.INSTITUTION)
            for unit_id, name in self.names_by_unit_id.items()
        )

        return replace(
            province,
            units=units,
            blocs=(Bloc(self.id, f"Khối thi đua Quản lý dự án {self.number}", province_id),),
            bloc_years=(
                BlocYear(
                    bloc_id=self.id,
                    year=year,
                    leader_unit_id=unit_ids[-1],
                    deputy_unit_id=unit_ids[-2],
                    member_unit_ids=unit_ids,
                ),
            ),
            officers=(*province.officers, *officers),
        )


TOUR_BLOCS = tuple(map(TourBloc, range(1, 51)))
