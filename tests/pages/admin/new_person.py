"""The form fields that add a person."""

from datetime import datetime

from suyton.domain.working_days import HANOI

NEW_PERSON = {
    "login": "nguyen.thi.lan",
    "name": "Nguyễn Thị Lan",
    "office": "unit_officer/so-y-te",
    "begins_on": f"{datetime.now(HANOI):%Y-%m-%d}",
}
