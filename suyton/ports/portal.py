"""The Protocol for reporting to the public-service portal."""

from typing import Protocol


class PortalUnavailable(Exception):
    """The portal is unavailable; the call is retried."""


class Portal(Protocol):
    """The public-service portal, on which people track their dossiers."""

    def tell(self, place: int) -> int:
        """Report a batch of audit entries after position ``place``, and return the new position.

        An update that the portal rejects for one dossier goes to a backlog and is retried. An update that has its
        own number is not duplicated when it is sent again. Raises `PortalUnavailable`.
        """
        ...
