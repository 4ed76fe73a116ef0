"""The errors of the HTTP layer, and the HTTP status of each domain error."""

from typing import ClassVar

from suyton.domain import errors

STATUS_BY_ERROR_CLASS = {
    errors.Malformed: 400,
    errors.Forbidden: 403,
    errors.NotFound: 404,
    errors.NotNow: 409,
    errors.TooLarge: 413,
    errors.Invalid: 422,
    errors.TooOften: 429,
    errors.Unavailable: 503,
}

REFUSAL_STATUSES: dict[str, int] = {
    code: next(status for kind, status in STATUS_BY_ERROR_CLASS.items() if issubclass(refusal, kind))
    for code, refusal in errors.ALL_ERRORS.items()
}

RETRY_AFTER_SECONDS = 2


class ApiFault(Exception):
    """An error of the HTTP layer. Its message is in the wording under ``problem.<code>``, and ``facts`` fill it."""

    code: ClassVar[str]
    status: ClassVar[int]

    def __init__(self, **facts: str) -> None:
        self.facts = facts
        super().__init__(self.code)


class IdempotencyKeyMissing(ApiFault):
    code = "idempotency_key_missing"
    status = 400


class RequestRefused(ApiFault):
    """The HTTP request is malformed, for example a form that cannot be parsed."""

    code = "request_refused"
    status = 400


class NotSignedIn(ApiFault):
    code = "not_signed_in"
    status = 401


class SignInRefused(ApiFault):
    """The login or the password is wrong; the caller is not told which."""

    code = "sign_in_refused"
    status = 401


class CsrfMissing(ApiFault):
    code = "csrf_missing"
    status = 403


class TokenReadsOnly(ApiFault):
    code = "token_reads_only"
    status = 403


class TokenNarrow(ApiFault):
    """The API token is restricted to another part of the API."""

    code = "token_narrow"
    status = 403


class CaseFileRestricted(ApiFault):
    code = "case_file_restricted"
    status = 403


class PasskeyRefused(ApiFault):
    code = "key_refused"
    status = 403


class PathNotFound(ApiFault):
    code = "not_found"
    status = 404


class MethodNotAllowed(ApiFault):
    code = "method_not_allowed"
    status = 405


class RequestTooSlow(ApiFault):
    code = "request_too_slow"
    status = 408


class LogUnsigned(ApiFault):
    """A case file or archive package cannot be built, because the transparency log has no key or no proofs yet."""

    code = "log_unsigned"
    status = 409


class RequestTooLarge(ApiFault):
    code = "request_too_large"
    status = 413


class CharsetRefused(ApiFault):
    code = "charset_refused"
    status = 415


class RequestInvalid(ApiFault):
    code = "request_invalid"
    status = 422


class ParameterUnknown(ApiFault):
    code = "parameter_unknown"
    status = 422


class TooManyAttempts(ApiFault):
    code = "too_many_attempts"
    status = 429


class TooManyRequests(ApiFault):
    code = "too_many_requests"
    status = 429


class InternalError(ApiFault):
    code = "internal_error"
    status = 500


class DatabaseUnavailable(ApiFault):
    code = "register_away"
    status = 503


class ExportsBusy(ApiFault):
    code = "exports_busy"
    status = 503


API_ERROR_STATUSES = {error_class.code: error_class.status for error_class in ApiFault.__subclasses__()}


def get_http_status(error: errors.DomainError) -> int:
    return REFUSAL_STATUSES[error.code]
