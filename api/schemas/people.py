"""Signing in, and what a signed-in person is told of themselves."""

from datetime import datetime
from typing import Annotated

from pydantic import BaseModel, Field

from api.schemas.fields import Line, Name, RequestBody, Slug, copy_fields, example
from suyton.domain.authority import Appointment
from suyton.persistence.accounts import Account, Link, TokenInfo

Password = Annotated[str, Field(max_length=1000)]


class SignIn(RequestBody):
    login: Line
    password: Password

    model_config = example(login="ban-dan-toc", password="…")  # noqa: S106 (an example)


class TokenWanted(RequestBody):
    """What a token is called and what it is good for; without ``days`` it does not run out."""

    name: Name = "API"
    days: Annotated[int, Field(ge=1, le=3650)] | None = None
    reads_only: bool = False
    only: Annotated[
        Slug,
        Field(description="The one part of the API it is for, such as `inbox`; empty: all."),
    ] = ""


class ProgramSignIn(TokenWanted):
    """A token for a program that acts for this person."""

    login: Line
    password: Password

    model_config = example(login="ban-dan-toc", password="…", name="Phần mềm văn thư", days=90)  # noqa: S106


class ProgramJoining(TokenWanted):
    """The first token of a program that has an account of its own, by that account's link."""

    link: Line

    model_config = example(
        link="https://thidua.example.vn/join/quan-ly-can-bo.3b1f…",
        name="Phần mềm quản lý cán bộ",
        days=365,
        only="inbox",
    )


class SessionOpened(BaseModel):
    """``csrf`` goes into the header X-CSRF-Token of every act."""

    account: Account
    csrf: str
    expires_at: datetime


class TokenIssued(BaseModel):
    """``token`` is shown this once."""

    token: str
    id: str
    name: str
    created_at: datetime
    expires_at: datetime | None
    reads_only: bool
    only: str

    @classmethod
    def of(cls, secret: str, known: TokenInfo) -> "TokenIssued":
        """The token with what is known of it."""
        return copy_fields(cls, known, token=secret)


class Me(BaseModel):
    """The account, and every appointment that holds now."""

    account: Account
    appointments: list[Appointment]


class PasswordChange(RequestBody):
    """``password`` is the present one."""

    password: Password
    new_password: Password

    model_config = example(password="…", new_password="…")  # noqa: S106 (an example)


class LinkShown(BaseModel):
    """The person who opens the address chooses the account's password."""

    address: str
    works_until: datetime

    @classmethod
    def of(cls, link: Link, public_url: str) -> "LinkShown":
        """The link at the address where people reach the service."""
        return cls(address=f"{public_url}/join/{link.code}", works_until=link.works_until)
