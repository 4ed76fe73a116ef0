"""URLs in messages and logs."""


def remove_credentials(url: str) -> str:
    """Remove the user and password, even if a character in the password makes the URL invalid."""
    scheme, separator, rest = url.partition("://")
    credentials, _, location = rest.rpartition("@")
    return f"{scheme}{separator}{location}" if ":" in credentials else url
