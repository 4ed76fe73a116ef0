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
    code, status = "idempotency_key_missing", 400


class RequestRefused(ApiFault):
    """The HTTP request is malformed, for example a form that cannot be parsed."""

    code, status = "request_refused", 400


class NotSignedIn(ApiFault):
    code, status = "not_signed_in", 401


class SignInRefused(ApiFault):
    """The login or the password is wrong; the caller is not told which."""

    code, status = "sign_in_refused", 401


class CsrfMissing(ApiFault):
    code, status = "csrf_missing", 403


class TokenReadsOnly(ApiFault):
    code, status = "token_reads_only", 403


class TokenNarrow(ApiFault):
    """The API token is restricted to another part of the API."""

    code, status = "token_narrow", 403


class CaseFileRestricted(ApiFault):
    code, status = "case_file_restricted", 403


class PasskeyRefused(ApiFault):
    code, status = "key_refused", 403


class PathNotFound(ApiFault):
    code, status = "not_found", 404


class MethodNotAllowed(ApiFault):
    code, status = "method_not_allowed", 405


class RequestTooSlow(ApiFault):
    code, status = "request_too_slow", 408


class LogUnsigned(ApiFault):
    """A case file or archive package cannot be built, because the transparency log has no key or no proofs yet."""

    code, status = "log_unsigned", 409


class RequestTooLarge(ApiFault):
    code, status = "request_too_large", 413


class CharsetRefused(ApiFault):
    code, status = "charset_refused", 415


class RequestInvalid(ApiFault):
    code, status = "request_invalid", 422


class ParameterUnknown(ApiFault):
    code, status = "parameter_unknown", 422


class TooManyAttempts(ApiFault):
    code, status = "too_many_attempts", 429


class TooManyRequests(ApiFault):
    code, status = "too_many_requests", 429


class InternalError(ApiFault):
    code, status = "internal_error", 500


class DatabaseUnavailable(ApiFault):
    code, status = "register_away", 503


class ExportsBusy(ApiFault):
    code, status = "exports_busy", 503


API_ERROR_STATUSES = {fault.code: fault.status for fault in ApiFault.__subclasses__()}


def get_http_status(error: errors.DomainError) -> int:
    return REFUSAL_STATUSES[error.code]
