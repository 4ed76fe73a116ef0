"""The password and accounts of a built-in demonstration. Only `suyton serve` creates one."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Demonstration:
    password: str
    """The public password of every account, which is also the PIN of every signing key."""
    logins: tuple[str, ...]
    """One account for each role, in the order in which a case comes to them."""
