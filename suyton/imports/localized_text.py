"""Messages and labels in the language of the user who imports a spreadsheet."""

from suyton.wording import LANGUAGES, Language, Wording


class Localized:
    """A mixin for the contexts of imports."""

    language: Language
    wording: Wording

    @property
    def languages(self) -> list[Language]:
        """All languages in which a spreadsheet may be written, the user's first."""
        return sorted(LANGUAGES, key=lambda language: language != self.language)

    def say(self, key: str, /, **params: object) -> str:
        return self.wording.format_message(self.language, key, **params)

    def get_label(self, vocabulary: str, code: object) -> str:
        return self.wording.get_label(self.language, vocabulary, str(code))
