"""Passwords: which are good enough, and how they are kept."""

import secrets
from collections.abc import Iterable
from datetime import datetime

from argon2 import PasswordHasher
from argon2.exceptions import InvalidHashError, VerificationError

from suyton.domain.errors import PasswordKnown, PasswordShort

LETTERS_AT_LEAST = 15
"""Where nothing else is asked for (NIST SP 800-63B-4, 3.1.1.2)."""
HARD_TO_GUESS = 3
"""Of zxcvbn's grades 0 to 4: more than 100 million guesses."""
LETTERS_GRADED = 72
"""What comes behind makes no password worse, and takes long to grade."""

NOT_CHOSEN = "!"
"""Before what stands in a password's place until its holder has chosen one."""

FOR_PROGRAM = "program"
"""Before what stands in a password's place where a program holds the account: nobody chooses one."""


def no_password(at: datetime) -> str:
    """Make what stands for a password in a new account: none fits, and a link from it works
    once."""
    return f"{NOT_CHOSEN}{at.isoformat()}!{secrets.token_urlsafe(32)}"


def check_new(password: str, about: Iterable[str]) -> None:
    """Whether somebody may choose this password; ``about`` are words that others know of them.

    Raises:
        PasswordShort: it has too few letters; no others are asked for.
        PasswordKnown: it is among the first that anybody would try.
    """
    from zxcvbn import zxcvbn  # its word lists take 13 MB, and no worker needs them

    if len(password) < LETTERS_AT_LEAST:
        raise PasswordShort(least=LETTERS_AT_LEAST)
    graded = zxcvbn(password[:LETTERS_GRADED], user_inputs=["suyton", *about])
    if graded["score"] < HARD_TO_GUESS:
        raise PasswordKnown()


class Passwords:
    """Hashes and checks passwords; an unknown login costs the same work as a known one."""

    def __init__(self, hasher: PasswordHasher | None = None) -> None:
        self._hasher = hasher or PasswordHasher()
        self._nobodys = self._hasher.hash(secrets.token_urlsafe(32))

    def hash(self, password: str) -> str:
        """An argon2id string with its own salt and parameters."""
        return self._hasher.hash(password)

    def fits(self, password: str, stored: str) -> bool:
        """Whether the password is the stored one; where none is chosen none fits, in equal time."""
        chosen = "" if stored.startswith((NOT_CHOSEN, FOR_PROGRAM)) else stored
        try:
            return self._hasher.verify(chosen or self._nobodys, password) and bool(chosen)
        except (VerificationError, InvalidHashError):
            return False

    def is_outdated(self, stored: str) -> bool:
        """Whether the hash was made with weaker parameters than today's."""
        return self._hasher.check_needs_rehash(stored)
